/* The Swift runtime searches the stack for the arguments, starting at the environment, and locates the stack through
   /proc. That fails if /proc is missing, or if a library has already set a variable, which moves the environment. So
   this file gets them from the C library, which passes them to every constructor function as it does to `main`. */

#include "arguments.h"

static int count;
static char **arguments;

__attribute__((constructor)) static void keep(int argc, char **argv) {
    count = argc;
    arguments = argv;
}

int am_argument_count(void) { return count; }
const char *am_argument(int number) { return number >= 0 && number < count ? arguments[number] : 0; }
