/* What the linked libraries would otherwise take from a glibc that is newer than 2.34, the one of RHEL 9. */

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <link.h>
#include <math.h>
#include <stdlib.h>
#include <sys/random.h>

/* glibc 2.36. For libstdc++'s random_device and SwiftNIO. */
void arc4random_buf(void *buffer, size_t count) {
    for (char *next = buffer, *end = next + count; next < end;) {
        ssize_t made = getrandom(next, (size_t)(end - next), 0);
        if (made < 0 && errno != EINTR) abort();
        if (made > 0) next += made;
    }
}

uint32_t arc4random(void) {
    uint32_t value;
    arc4random_buf(&value, sizeof value);
    return value;
}

/* Has a new version since glibc 2.35. The squares of two floats are exact as doubles. */
float hypotf(float x, float y) {
    return isinf(x) || isinf(y) ? INFINITY : (float)sqrt((double)x * x + (double)y * y);
}

/* glibc 2.35. libgcc's unwinder looks up the table of frames for an address with it. */
#ifdef DLFO_EH_SEGMENT_TYPE
static int find_in(struct dl_phdr_info *file, size_t size, void *context) {
    struct dl_find_object *result = context;
    char *address = result->dlfo_map_start, *table = NULL;
    const ElfW(Phdr) *found = NULL;
    for (int i = 0; i < file->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &file->dlpi_phdr[i];
        char *start = (char *)(file->dlpi_addr + segment->p_vaddr);
        if (segment->p_type == DLFO_EH_SEGMENT_TYPE) table = start;
        if (segment->p_type == PT_LOAD && address >= start && address < start + segment->p_memsz) found = segment;
    }
    if (!found) return 0;
    result->dlfo_map_start = (char *)(file->dlpi_addr + found->p_vaddr);
    result->dlfo_map_end = (char *)result->dlfo_map_start + found->p_memsz;
    result->dlfo_eh_frame = table;
    return 1;
}

int _dl_find_object(void *address, struct dl_find_object *result) {
    *result = (struct dl_find_object){.dlfo_map_start = address};
    return dl_iterate_phdr(find_in, result) ? 0 : -1;
}
#endif
