#include "buffered_log.h"

#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

/// SQLite's layer for Unix takes less than 128 KiB at a time.
enum { capacity = 127 * 1024 };

typedef struct {
    sqlite3_file base;
    /// Bytes that are not written yet, and where in the file they belong.
    char *bytes;
    int count;
    sqlite3_int64 offset;
    /// The file of the layer below, which is longer than its type.
    sqlite3_file below[];
} log_file;

static sqlite3_file *file_below(sqlite3_file *file) { return ((log_file *)file)->below; }

/// After a failure the bytes are dropped: SQLite rolls their transaction back.
static int flush(sqlite3_file *file) {
    log_file *log = (log_file *)file;
    const int count = log->count;
    log->count = 0;
    return count == 0 ? SQLITE_OK : log->below->pMethods->xWrite(log->below, log->bytes, count, log->offset);
}

static int log_write(sqlite3_file *file, const void *bytes, int count, sqlite3_int64 offset) {
    log_file *log = (log_file *)file;
    if (offset != log->offset + log->count || count > capacity - log->count) {
        const int code = flush(file);
        if (code != SQLITE_OK) return code;
    }
    if (!log->bytes || count > capacity) return log->below->pMethods->xWrite(log->below, bytes, count, offset);
    if (log->count == 0) log->offset = offset;
    memcpy(log->bytes + log->count, bytes, (size_t)count);
    log->count += count;
    return SQLITE_OK;
}

/// Bytes that still wait belong to a transaction that was rolled back.
static int log_close(sqlite3_file *file) {
    free(((log_file *)file)->bytes);
    return file_below(file)->pMethods->xClose(file_below(file));
}

#define BELOW(method, ...) file_below(file)->pMethods->method(file_below(file), ##__VA_ARGS__)
#define AFTER_FLUSH(...) (flush(file) ?: BELOW(__VA_ARGS__))

static int log_read(sqlite3_file *file, void *bytes, int count, sqlite3_int64 offset) {
    // A rollback reads committed pages, which stand before the buffer. It must work on a full disk.
    if (offset + count <= ((log_file *)file)->offset) return BELOW(xRead, bytes, count, offset);
    return AFTER_FLUSH(xRead, bytes, count, offset);
}

static int log_truncate(sqlite3_file *file, sqlite3_int64 size) { return AFTER_FLUSH(xTruncate, size); }
static int log_sync(sqlite3_file *file, int flags) { return AFTER_FLUSH(xSync, flags); }
static int log_size(sqlite3_file *file, sqlite3_int64 *size) { return AFTER_FLUSH(xFileSize, size); }
static int log_lock(sqlite3_file *file, int level) { return BELOW(xLock, level); }
static int log_unlock(sqlite3_file *file, int level) { return BELOW(xUnlock, level); }
static int log_check_lock(sqlite3_file *file, int *result) { return BELOW(xCheckReservedLock, result); }
static int log_control(sqlite3_file *file, int code, void *value) { return BELOW(xFileControl, code, value); }
static int log_sector_size(sqlite3_file *file) { return BELOW(xSectorSize); }
static int log_device(sqlite3_file *file) { return BELOW(xDeviceCharacteristics); }

static const sqlite3_io_methods log_methods = {
    .iVersion = 1,
    .xClose = log_close,
    .xRead = log_read,
    .xWrite = log_write,
    .xTruncate = log_truncate,
    .xSync = log_sync,
    .xFileSize = log_size,
    .xLock = log_lock,
    .xUnlock = log_unlock,
    .xCheckReservedLock = log_check_lock,
    .xFileControl = log_control,
    .xSectorSize = log_sector_size,
    .xDeviceCharacteristics = log_device,
};

typedef struct {
    /// A copy of the layer below, with another name and another `xOpen`.
    sqlite3_vfs base;
    sqlite3_vfs *below;
} log_layer;

static int open_file(sqlite3_vfs *layer, const char *path, sqlite3_file *file, int flags, int *result) {
    sqlite3_vfs *below = ((log_layer *)layer)->below;
    if (!(flags & SQLITE_OPEN_WAL)) return below->xOpen(below, path, file, flags, result);
    log_file *log = memset(file, 0, (size_t)layer->szOsFile);
    const int code = below->xOpen(below, path, log->below, flags, result);
    if (log->below->pMethods) {
        log->base.pMethods = &log_methods;
        // On other devices SQLite goes on writing after it has synchronized a commit.
        if (log_device(file) & SQLITE_IOCAP_POWERSAFE_OVERWRITE) log->bytes = malloc(capacity);
    }
    return code;
}

/// A layer is registered once, and lives until the process ends.
static sqlite3_vfs *layer_above(sqlite3_vfs *below) {
    char *name = sqlite3_mprintf("buffered-log-%p", below);
    sqlite3_vfs *known = name ? sqlite3_vfs_find(name) : NULL;
    log_layer *layer = name && !known ? malloc(sizeof *layer) : NULL;
    if (!layer) {
        sqlite3_free(name);
        return known;
    }
    *layer = (log_layer){*below, below};
    layer->base.szOsFile += (int)sizeof(log_file);
    layer->base.zName = name;
    layer->base.xOpen = open_file;
    sqlite3_vfs_register(&layer->base, 0);
    return &layer->base;
}

const char *am_buffered_log_layer(const char *below) {
    sqlite3_vfs *found = sqlite3_vfs_find(below);
    sqlite3_vfs *layer = found ? layer_above(found) : NULL;
    return layer ? layer->zName : NULL;
}

void am_discard_buffered_log(struct sqlite3 *connection) {
    sqlite3_file *file = NULL;
    sqlite3_file_control(connection, "main", SQLITE_FCNTL_JOURNAL_POINTER, &file);
    if (file && file->pMethods == &log_methods) ((log_file *)file)->count = 0;
}
