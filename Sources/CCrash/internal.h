#pragma once
#include <stddef.h>
#include <stdint.h>

/* The size in bytes of the signal stack, which lets a thread report an overflow of its own stack. */
enum { SIGNAL_STACK_SIZE = 64 * 1024 };

/* Text that is built without locks or the heap, as a signal handler must. What does not fit is dropped. */
typedef struct {
    char bytes[4096];
    size_t count;
} Text;

void am_text_add(Text *text, const char *words);
void am_text_add_number(Text *text, uintptr_t number, unsigned base);
/* Writes the text to standard error, in one piece if it can, and empties it. */
void am_text_write(Text *text);

/* Adds a line for each frame of the calling thread, from the instruction that a signal has interrupted. */
void am_text_add_frames(Text *text);
void am_text_add_build_id(Text *text);
