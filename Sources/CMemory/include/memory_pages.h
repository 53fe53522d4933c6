#pragma once

/// Returns the free pages of the heap to the system.
void am_release_free_heap(void);
