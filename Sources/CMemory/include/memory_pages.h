#pragma once

/// Returns the free pages of the heap to the system.
void am_release_free_heap(void);

/// Unmaps the code and the constants of the program and of its libraries. They stay in the page cache, from where
/// the next use maps them again.
void am_release_code(void);
