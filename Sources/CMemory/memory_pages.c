#include "memory_pages.h"

#include <malloc.h>

void am_release_free_heap(void) { malloc_trim(0); }
