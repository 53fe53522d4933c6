/* Keeps a record for each TLS connection, because libcurl before 8.2 has no identifier for a connection, and none
   reports the HTTP version before a response. OpenSSL frees the record together with its SSL object. */

#define CURL_DISABLE_TYPECHECK
#include "shim.h"
#include "tls.h"

#include <dlfcn.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>

#define FUNCTIONS(each) \
    each(CRYPTO_get_ex_new_index) each(SSL_get0_alpn_selected) each(SSL_get_ex_data) each(SSL_set_ex_data)

#define DECLARE(name) __typeof__(name) *name;
static struct { FUNCTIONS(DECLARE) } ssl;

/* The ex_data index of the record. Negative if libcurl does not use OpenSSL. */
static int record_index = -1;

static void free_record(void *parent, void *record, CRYPTO_EX_DATA *all, int index, long number, void *pointer) {
    (void)parent, (void)all, (void)index, (void)number, (void)pointer;
    free(record);
}

void am_connection_load(void *libcurl) {
#define FIND(name) if (!(*(void **)&ssl.name = dlsym(libcurl, #name))) return;
    FUNCTIONS(FIND)
    record_index = ssl.CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL, 0, NULL, NULL, NULL, free_record);
}

am_connection *am_curl_get_connection(CURL *easy) {
    struct curl_tlssessioninfo *session = NULL;
    if (record_index < 0 || curl_easy_getinfo(easy, CURLINFO_TLS_SSL_PTR, &session) != CURLE_OK || !session ||
        !session->internals) {
        return NULL;
    }
    am_connection *record = ssl.SSL_get_ex_data(session->internals, record_index);
    if (!record) {
        record = calloc(1, sizeof *record);
        if (!record || !ssl.SSL_set_ex_data(session->internals, record_index, record)) abort();
    }
    /* Read each time, because the first call may come before the handshake has finished. */
    const unsigned char *protocol;
    unsigned length;
    ssl.SSL_get0_alpn_selected(session->internals, &protocol, &length);
    record->is_multiplexed = length == 2 && memcmp(protocol, "h2", 2) == 0;
    return record;
}
