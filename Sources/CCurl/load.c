/* libcurl depends on two dozen libraries, and loading them takes longer than a whole command that sends no request. So
   the program is not linked with libcurl, but loads it when the first of its functions is called. */

#define _GNU_SOURCE
#define CURL_DISABLE_TYPECHECK
#include "tls.h"

#include <curl/curl.h>
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* Hidden from other libraries, because libcurl must keep calling its own functions. */
#define FORWARDED __attribute__((visibility("hidden")))

static struct {
    CURLcode (*global_init)(long);
    CURL *(*easy_init)(void);
    void (*easy_cleanup)(CURL *);
    const char *(*easy_strerror)(CURLcode);
    CURLcode (*easy_setopt)(CURL *, CURLoption, ...);
    CURLcode (*easy_getinfo)(CURL *, CURLINFO, ...);
    CURLM *(*multi_init)(void);
    CURLMcode (*multi_cleanup)(CURLM *);
    CURLMcode (*multi_add_handle)(CURLM *, CURL *);
    CURLMcode (*multi_remove_handle)(CURLM *, CURL *);
    CURLMcode (*multi_socket_action)(CURLM *, curl_socket_t, int, int *);
    CURLMcode (*multi_setopt)(CURLM *, CURLMoption, ...);
    CURLMsg *(*multi_info_read)(CURLM *, int *);
    struct curl_slist *(*slist_append)(struct curl_slist *, const char *);
    void (*slist_free_all)(struct curl_slist *);
    const struct curl_easyoption *(*option_by_id)(CURLoption);
} the;

/* The version in RHEL 9, the oldest system on which a release runs. */
enum { OLDEST_VERSION = 0x074C00 };
static unsigned version;
static char name[128];

/* Why the library could not be loaded; empty if it was. */
static char failure[512];
static pthread_once_t once = PTHREAD_ONCE_INIT;

static void fail(void) {
    snprintf(failure, sizeof failure, "libcurl cannot be loaded (%s): install the package libcurl4 or libcurl", dlerror());
}

static void *open_library(void) { return dlopen("libcurl.so.4", RTLD_LAZY | RTLD_LOCAL); }

int am_curl_map(void) {
    if (open_library()) return 0;
    /* dlopen does not set errno, but its message ends with the error's text. */
    const char *cause = dlerror();
    if (strstr(cause, strerror(ENFILE))) return ENFILE;
    return strstr(cause, strerror(EMFILE)) ? EMFILE : 0;
}

static void load(void) {
    static const struct {
        void *place;
        const char *name;
    } functions[] = {
        {&the.global_init, "curl_global_init"},
        {&the.easy_init, "curl_easy_init"},
        {&the.easy_cleanup, "curl_easy_cleanup"},
        {&the.easy_strerror, "curl_easy_strerror"},
        {&the.easy_setopt, "curl_easy_setopt"},
        {&the.easy_getinfo, "curl_easy_getinfo"},
        {&the.multi_init, "curl_multi_init"},
        {&the.multi_cleanup, "curl_multi_cleanup"},
        {&the.multi_add_handle, "curl_multi_add_handle"},
        {&the.multi_remove_handle, "curl_multi_remove_handle"},
        {&the.multi_socket_action, "curl_multi_socket_action"},
        {&the.multi_setopt, "curl_multi_setopt"},
        {&the.multi_info_read, "curl_multi_info_read"},
        {&the.slist_append, "curl_slist_append"},
        {&the.slist_free_all, "curl_slist_free_all"},
        {&the.option_by_id, "curl_easy_option_by_id"},
    };
    void *library = open_library();
    curl_version_info_data *(*version_info)(CURLversion) = library ? dlsym(library, "curl_version_info") : NULL;
    if (!version_info) {
        fail();
        return;
    }
    const curl_version_info_data *info = version_info(CURLVERSION_FIRST);
    const char *tls = info->ssl_version ? info->ssl_version : "no TLS";
    version = info->version_num;
    snprintf(name, sizeof name, "libcurl %s with %s", info->version, tls);
    if (version < OLDEST_VERSION) {
        snprintf(failure, sizeof failure, "libcurl %s is too old: install 7.76 or later", info->version);
        return;
    }
    for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
        void *found = dlsym(library, functions[i].name);
        if (!found) {
            fail();
            return;
        }
        *(void **)functions[i].place = found;
    }
    /* A libcurl with another TLS library may still load OpenSSL, for SSH. quictls is a patched OpenSSL. */
    if (strstr(tls, "OpenSSL/") == tls || strstr(tls, "quictls/") == tls) {
        am_tls_load(library);
        am_connection_load(library);
    }
}

/* Loads libcurl once. Only entry points call this; the other functions need a handle that those have created. */
static int loads(void) {
    pthread_once(&once, load);
    return !failure[0];
}

const char *am_curl_load_failure(void) { return loads() ? NULL : failure; }
const char *am_curl_name(void) { return name; }
unsigned am_curl_version(void) { return version; }

const char *am_curl_option_name(CURLoption option) {
    const struct curl_easyoption *known = the.option_by_id(option);
    return known ? known->name : NULL;
}

FORWARDED CURLcode curl_global_init(long flags) { return loads() ? the.global_init(flags) : CURLE_FAILED_INIT; }
FORWARDED CURL *curl_easy_init(void) { return loads() ? the.easy_init() : NULL; }
FORWARDED CURLM *curl_multi_init(void) { return loads() ? the.multi_init() : NULL; }
FORWARDED struct curl_slist *curl_slist_append(struct curl_slist *list, const char *text) {
    return loads() ? the.slist_append(list, text) : NULL;
}
FORWARDED const char *curl_easy_strerror(CURLcode code) {
    return loads() ? the.easy_strerror(code) : failure;
}

FORWARDED void curl_easy_cleanup(CURL *easy) { the.easy_cleanup(easy); }
FORWARDED CURLMcode curl_multi_cleanup(CURLM *multi) { return the.multi_cleanup(multi); }
FORWARDED CURLMcode curl_multi_add_handle(CURLM *multi, CURL *easy) { return the.multi_add_handle(multi, easy); }
FORWARDED CURLMcode curl_multi_remove_handle(CURLM *multi, CURL *easy) {
    return the.multi_remove_handle(multi, easy);
}
FORWARDED CURLMcode curl_multi_socket_action(CURLM *multi, curl_socket_t fd, int events, int *running) {
    return the.multi_socket_action(multi, fd, events, running);
}
FORWARDED CURLMsg *curl_multi_info_read(CURLM *multi, int *left) { return the.multi_info_read(multi, left); }
FORWARDED void curl_slist_free_all(struct curl_slist *list) {
    if (list) the.slist_free_all(list);
}

/* The argument after the option is a pointer, a long or a curl_off_t. All have the same size and are passed alike. */
_Static_assert(sizeof(long) == sizeof(void *) && sizeof(curl_off_t) == sizeof(void *), "one size");

FORWARDED CURLcode(curl_easy_setopt)(CURL *easy, CURLoption option, ...) {
    va_list rest;
    va_start(rest, option);
    void *value = va_arg(rest, void *);
    va_end(rest);
    return the.easy_setopt(easy, option, value);
}
FORWARDED CURLcode(curl_easy_getinfo)(CURL *easy, CURLINFO info, ...) {
    va_list rest;
    va_start(rest, info);
    void *value = va_arg(rest, void *);
    va_end(rest);
    return the.easy_getinfo(easy, info, value);
}
FORWARDED CURLMcode(curl_multi_setopt)(CURLM *multi, CURLMoption option, ...) {
    va_list rest;
    va_start(rest, option);
    void *value = va_arg(rest, void *);
    va_end(rest);
    return the.multi_setopt(multi, option, value);
}
