#pragma once
#include <stdbool.h>

/// From now on, a crash writes its reason and the frames of its thread to standard error, and SIGQUIT writes those
/// of all threads. Call this on the main thread, before any other is started.
void am_report_crashes(void);

/// While this is set, a thread that cannot be started ends the program with a message and status 1.
void am_require_threads(bool is_required);
