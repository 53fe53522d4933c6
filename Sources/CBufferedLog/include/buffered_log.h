#pragma once

/// The name of a file layer (VFS) of SQLite that joins consecutive writes to a write-ahead log, where SQLite makes
/// two system calls for each page. All else goes to the layer `below` (null: the default one).
///
/// Only for connections with `synchronous = FULL`: the bytes reach the file, and errors are reported, when the
/// commit synchronizes it. That is before other connections learn of them.
///
/// Null if there is no such layer or no memory.
const char *_Nullable am_buffered_log_layer(const char *_Nullable below);

struct sqlite3;

/// Call after a rollback. Its pages must not reach the log later, when another connection may have written there.
void am_discard_buffered_log(struct sqlite3 *_Nonnull connection);
