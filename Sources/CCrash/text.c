#include "internal.h"

#include <errno.h>
#include <unistd.h>

void am_text_add(Text *text, const char *words) {
    while (*words && text->count < sizeof text->bytes) text->bytes[text->count++] = *words++;
}

void am_text_add_number(Text *text, uintptr_t number, unsigned base) {
    char digits[24] = {0};
    char *first = digits + sizeof digits - 1;
    do *--first = "0123456789abcdef"[number % base];
    while (number /= base);
    am_text_add(text, first);
}

void am_text_write(Text *text) {
    for (size_t done = 0; done < text->count;) {
        ssize_t count = write(STDERR_FILENO, text->bytes + done, text->count - done);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) break;
        done += (size_t)count;
    }
    text->count = 0;
}
