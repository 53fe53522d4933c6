#include "version.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const char *am_version(void) {
    static const char text[] = {
#embed "../../VERSION"
        , 0};
    return text;
}

/* A release build replaces these two when it links, so that a new commit recompiles nothing. */
__attribute__((weak)) const char *am_commit(void) { return "unknown"; }
__attribute__((weak)) const char *am_commit_time(void) { return "unknown"; }
