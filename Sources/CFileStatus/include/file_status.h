#pragma once
#include <stdbool.h>
#include <stdint.h>

typedef struct {
    uint64_t device;
    uint64_t inode;
    uint64_t size;
} am_file_status;

/// Like `stat`, but does not ask for timestamps. Returns false on failure, or if the system has no `statx`.
bool am_status_without_times(const char *_Nonnull path, am_file_status *_Nonnull status);
