#pragma once

/// The content of the file VERSION, with its line end.
const char *_Nonnull am_version(void);
/// The commit of a release build, with `-modified` if the checkout differed from it; otherwise `unknown`.
const char *_Nonnull am_commit(void);
/// The time of that commit in UTC, as `20060102-15:04:05`; otherwise `unknown`.
const char *_Nonnull am_commit_time(void);
