#pragma once
// Functions of libc that do no I/O, for the modules that may not import Glibc. A system header would expose
// all its other functions too, so none is included.

static inline double am_log(double x) { return __builtin_log(x); }
static inline double am_log10(double x) { return __builtin_log10(x); }

/// Writes a number with printf's verb e, E, f, g or G, and returns its length. Swift cannot call snprintf.
static inline int am_format_double(unsigned char *out, long size, unsigned verb, int precision, double x) {
    const char format[] = {'%', '.', '*', (char)verb, 0};
    return __builtin_snprintf((char *)out, size, format, precision, x);
}

/// The offset of the first occurrence of `part` in `text` from `start` on, or -1.
static inline long am_find(const unsigned char *text, long count, long start, const unsigned char *part, long length) {
    extern void *memmem(const void *, __SIZE_TYPE__, const void *, __SIZE_TYPE__);
    const unsigned char *found = (const unsigned char *)memmem(text + start, count - start, part, length);
    return found ? found - text : -1;
}
