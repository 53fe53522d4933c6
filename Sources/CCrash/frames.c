/* Frames as offsets in their files, which do not depend on where a file was loaded. libgcc unwinds the stack. */

#define _GNU_SOURCE
#include "internal.h"

#include <link.h>
#include <stdbool.h>
#include <string.h>
#include <unwind.h>

enum { MOST_FRAMES = 64 };

typedef struct {
    Text *text;
    uintptr_t address;
    int count;
} Walk;

static int add_place(struct dl_phdr_info *file, size_t size, void *context) {
    Walk *walk = context;
    uintptr_t offset = walk->address - file->dlpi_addr;
    for (int i = 0; i < file->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &file->dlpi_phdr[i];
        if (segment->p_type != PT_LOAD || offset - segment->p_vaddr >= segment->p_memsz) continue;
        am_text_add(walk->text, *file->dlpi_name ? basename(file->dlpi_name) : "amserver");
        am_text_add(walk->text, "+");
        walk->address = offset;
        return 1;
    }
    return 0;
}

static _Unwind_Reason_Code add_frame(struct _Unwind_Context *frame, void *context) {
    Walk *walk = context;
    int is_interrupted = 0;
    walk->address = _Unwind_GetIPInfo(frame, &is_interrupted);
    /* The frames before the interrupted one are those of the handler. */
    if (walk->count == 0 && !is_interrupted) return _URC_NO_REASON;
    if (walk->address == 0 && !is_interrupted) return _URC_END_OF_STACK;
    if (walk->count++ == MOST_FRAMES) {
        am_text_add(walk->text, "    ...\n");
        return _URC_END_OF_STACK;
    }
    /* Point into the call: after a call that never returns, the return address may be in the next function. */
    if (!is_interrupted) walk->address -= 1;
    am_text_add(walk->text, "    ");
    dl_iterate_phdr(add_place, walk);
    am_text_add(walk->text, "0x");
    am_text_add_number(walk->text, walk->address, 16);
    am_text_add(walk->text, "\n");
    return _URC_NO_REASON;
}

void am_text_add_frames(Text *text) { _Unwind_Backtrace(add_frame, &(Walk){.text = text}); }

static size_t padded(size_t count) { return (count + 3) & ~(size_t)3; }

static int add_build_id(struct dl_phdr_info *program, size_t size, void *text) {
    for (int i = 0; i < program->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &program->dlpi_phdr[i];
        if (segment->p_type != PT_NOTE) continue;
        const unsigned char *next = (const unsigned char *)(program->dlpi_addr + segment->p_vaddr);
        for (const unsigned char *end = next + segment->p_memsz; next + sizeof(ElfW(Nhdr)) <= end;) {
            const ElfW(Nhdr) *note = (const ElfW(Nhdr) *)next;
            const unsigned char *id = next + sizeof *note + padded(note->n_namesz);
            next = id + padded(note->n_descsz);
            if (note->n_type != NT_GNU_BUILD_ID) continue;
            for (size_t at = 0; at < note->n_descsz; at++) {
                am_text_add_number(text, id[at] >> 4, 16);
                am_text_add_number(text, id[at] & 15, 16);
            }
            return 1;
        }
    }
    am_text_add(text, "unknown");
    return 1;
}

/* The first file is the program. */
void am_text_add_build_id(Text *text) { dl_iterate_phdr(add_build_id, text); }
