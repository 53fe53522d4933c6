#define _GNU_SOURCE
#include "file_status.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

bool am_status_without_times(const char *path, am_file_status *status) {
    const unsigned wanted = STATX_INO | STATX_SIZE;
    struct statx found;
    if (statx(AT_FDCWD, path, 0, wanted, &found) != 0 || (found.stx_mask & wanted) != wanted) return false;
    *status = (am_file_status){makedev(found.stx_dev_major, found.stx_dev_minor), found.stx_ino, found.stx_size};
    return true;
}
