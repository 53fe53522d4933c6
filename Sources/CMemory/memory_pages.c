#define _GNU_SOURCE
#include "memory_pages.h"

#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <malloc.h>
#include <stdbool.h>
#include <sys/mman.h>
#include <unistd.h>

void am_release_free_heap(void) { malloc_trim(0); }

/// Whether the loader has written into read-only segments, which then differ from the file.
static bool has_text_relocations(const struct dl_phdr_info *object) {
    for (int i = 0; i < object->dlpi_phnum; i++) {
        if (object->dlpi_phdr[i].p_type != PT_DYNAMIC) continue;
        const ElfW(Dyn) *entry = (const void *)(object->dlpi_addr + object->dlpi_phdr[i].p_vaddr);
        for (; entry->d_tag != DT_NULL; entry++) {
            if (entry->d_tag == DT_TEXTREL) return true;
            if (entry->d_tag == DT_FLAGS && (entry->d_un.d_val & DF_TEXTREL)) return true;
        }
    }
    return false;
}

/// Whether some of these pages are not those of a file: a debugger or a tracing agent has changed them, or a
/// compressed program has unpacked itself. False if the system does not say.
/// Source: Linux, admin-guide/mm/pagemap.
static bool has_private_pages(int pagemap, uintptr_t first, uintptr_t end) {
    const uint64_t present_or_swapped = UINT64_C(3) << 62, of_file = UINT64_C(1) << 61;
    uint64_t entries[512];
    for (uintptr_t number = first; number < end;) {
        const ssize_t bytes = pread(pagemap, entries, sizeof entries, (off_t)(number * sizeof *entries));
        if (bytes < (ssize_t)sizeof *entries) return false;
        for (size_t i = 0; i < (size_t)bytes / sizeof *entries && number < end; i++, number++) {
            if ((entries[i] & present_or_swapped) && !(entries[i] & of_file)) return true;
        }
    }
    return false;
}

static int release_object(struct dl_phdr_info *object, size_t size, void *pagemap) {
    if (has_text_relocations(object)) return 0;
    const uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    for (int i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
        if (segment->p_type != PT_LOAD || (segment->p_flags & PF_W)) continue;
        // Only whole pages: the first and the last may be shared with data.
        const uintptr_t address = object->dlpi_addr + segment->p_vaddr;
        const uintptr_t start = (address + page - 1) / page * page;
        const uintptr_t end = (address + segment->p_filesz) / page * page;
        if (start >= end || has_private_pages(*(int *)pagemap, start / page, end / page)) continue;
        madvise((void *)start, end - start, MADV_DONTNEED);
    }
    return 0;
}

void am_release_code(void) {
    int pagemap = open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
    if (pagemap < 0 && errno != ENOENT) return;
    // No library is unloaded while the loader iterates.
    dl_iterate_phdr(release_object, &pagemap);
    if (pagemap >= 0) close(pagemap);
}
