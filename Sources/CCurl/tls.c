/* Verifies servers against CAs that all connections share.

   libcurl would parse a bundle for each connection, which takes OpenSSL 3.0 a tenth of a second and a megabyte. Here
   only the subjects are read in advance, and a certificate is parsed when a server first names it.

   The program has a libcrypto of its own, whose objects libcurl's OpenSSL cannot use. So each function is looked up
   in the libraries that libcurl has loaded. All of them are the same from OpenSSL 1.1.1 on. */

#define CURL_DISABLE_TYPECHECK
#include "shim.h"
#include "tls.h"

#include <dlfcn.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>

#define FUNCTIONS(each) \
    each(ASN1_get_object) each(CRYPTO_get_ex_new_index) each(d2i_X509) each(d2i_X509_NAME) each(ERR_pop_to_mark) \
    each(ERR_set_mark) each(OPENSSL_sk_num) each(OPENSSL_sk_value) each(SSL_CTX_ctrl) \
    each(SSL_CTX_set_cert_verify_callback) each(SSL_CTX_set_options) each(X509_free) each(X509_get_issuer_name) \
    each(X509_get_subject_name) each(X509_NAME_cmp) each(X509_NAME_free) each(X509_STORE_add_cert) \
    each(X509_STORE_CTX_get0_store) each(X509_STORE_CTX_get0_untrusted) each(X509_STORE_free) \
    each(X509_STORE_get_ex_data) each(X509_STORE_new) each(X509_STORE_set_ex_data) each(X509_STORE_set_flags) \
    each(X509_verify_cert) each(SSL_CTX_free) each(SSL_CTX_up_ref) each(OPENSSL_sk_free) \
    each(OPENSSL_sk_new_null) each(OPENSSL_sk_push) each(X509_STORE_CTX_free) each(X509_STORE_CTX_get0_cert) \
    each(X509_STORE_CTX_get0_param) each(X509_STORE_CTX_get1_certs) each(X509_STORE_CTX_init) \
    each(X509_STORE_CTX_new) each(X509_STORE_CTX_set0_trusted_stack) each(X509_STORE_CTX_set_error) \
    each(X509_VERIFY_PARAM_set1) each(SSL_CTX_get_ex_data) each(SSL_CTX_set_ex_data) each(X509_up_ref) \
    each(X509_get_ext) each(X509_get_ext_by_NID) each(X509V3_EXT_print) each(BIO_ctrl) each(BIO_free) each(BIO_new) \
    each(BIO_s_mem) each(X509_VERIFY_PARAM_set_auth_level) each(X509_get_ext_d2i) each(GENERAL_NAMES_free)

#define DECLARE(name) __typeof__(name) *name;
static struct { FUNCTIONS(DECLARE) } ssl;

/* The ex_data index under which a store keeps its `am_authorities`. Negative if libcurl does not use OpenSSL. */
static int owner_index = -1;
/* The ex_data index under which an SSL_CTX keeps the certificate of its server. */
static int certificate_index = -1;

typedef struct Unparsed {
    struct Unparsed *next;
    X509_NAME *subject;
    long length;
    unsigned char der[];
} Unparsed;

struct am_authorities {
    X509_STORE *store;
    Unparsed *unparsed;
};

static void free_certificate(void *parent, void *kept, CRYPTO_EX_DATA *all, int index, long number, void *pointer) {
    (void)parent, (void)all, (void)index, (void)number, (void)pointer;
    ssl.X509_free(kept);
}

void am_tls_load(void *libcurl) {
#define FIND(name) if (!(*(void **)&ssl.name = dlsym(libcurl, #name))) return;
    FUNCTIONS(FIND)
    certificate_index = ssl.CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL_CTX, 0, NULL, NULL, NULL, free_certificate);
    owner_index = ssl.CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_X509_STORE, 0, NULL, NULL, NULL, NULL);
}

am_authorities *am_authorities_new(void) {
    am_authorities *authorities = owner_index < 0 ? NULL : calloc(1, sizeof *authorities);
    if (!authorities) return NULL;
    X509_STORE *store = authorities->store = ssl.X509_STORE_new();
    /* As in Go, each certificate is a trust anchor, even if another CA has issued it. */
    if (store && ssl.X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_TRUSTED_FIRST) &&
        ssl.X509_STORE_set_ex_data(store, owner_index, authorities)) {
        return authorities;
    }
    ssl.X509_STORE_free(store);
    free(authorities);
    return NULL;
}

static void remove_first(Unparsed **list) {
    Unparsed *first = *list;
    *list = first->next;
    ssl.X509_NAME_free(first->subject);
    free(first);
}

void am_authorities_free(am_authorities *authorities) {
    /* Open connections keep the store, and verify again if their server renegotiates. */
    ssl.X509_STORE_set_ex_data(authorities->store, owner_index, NULL);
    ssl.X509_STORE_free(authorities->store);
    while (authorities->unparsed) remove_first(&authorities->unparsed);
    free(authorities);
}

/* The subject lies within two sequences, behind an optional version and four more fields (RFC 5280, 4.1). */
static X509_NAME *read_subject(const unsigned char *next, const unsigned char *end) {
    const int malformed = 0x80;
    long length;
    int tag, class;
    for (int depth = 0; depth < 2; depth++) {
        if (ssl.ASN1_get_object(&next, &length, &tag, &class, end - next) & malformed) return NULL;
    }
    for (int fields = 0; fields < 4; next += length) {
        if (ssl.ASN1_get_object(&next, &length, &tag, &class, end - next) & malformed) return NULL;
        if (class == V_ASN1_UNIVERSAL) fields++;
    }
    return ssl.d2i_X509_NAME(NULL, &next, end - next);
}

void am_authorities_add(am_authorities *authorities, const unsigned char *der, long length) {
    /* libcurl would mistake an error left in OpenSSL's queue for a connection error. */
    ssl.ERR_set_mark();
    X509_NAME *subject = read_subject(der, der + length);
    ssl.ERR_pop_to_mark();
    if (!subject) return;
    Unparsed *added = malloc(sizeof *added + (size_t)length);
    if (!added) abort();
    *added = (Unparsed){authorities->unparsed, subject, length};
    memcpy(added->der, der, (size_t)length);
    authorities->unparsed = added;
}

/* Moves the certificates with this subject into the store. A CA that has rotated its key has several. */
static void parse(am_authorities *authorities, const X509_NAME *subject) {
    for (Unparsed **rest = &authorities->unparsed; *rest;) {
        if (ssl.X509_NAME_cmp((*rest)->subject, subject) != 0) {
            rest = &(*rest)->next;
            continue;
        }
        const unsigned char *next = (*rest)->der, *end = next + (*rest)->length;
        X509 *certificate = ssl.d2i_X509(NULL, &next, end - next);
        if (certificate && next == end) ssl.X509_STORE_add_cert(authorities->store, certificate);
        ssl.X509_free(certificate);
        remove_first(rest);
    }
}

/* Repeats a verification with all its checks, and with one anchor in place of the store. */
static bool verify_with(X509 *anchor, X509_STORE_CTX *failed) {
    X509_STORE_CTX *context = ssl.X509_STORE_CTX_new();
    OPENSSL_STACK *anchors = ssl.OPENSSL_sk_new_null();
    bool is_valid = context && anchors && ssl.OPENSSL_sk_push(anchors, anchor) > 0 &&
        ssl.X509_STORE_CTX_init(
            context, NULL, ssl.X509_STORE_CTX_get0_cert(failed), ssl.X509_STORE_CTX_get0_untrusted(failed)) &&
        ssl.X509_VERIFY_PARAM_set1(ssl.X509_STORE_CTX_get0_param(context), ssl.X509_STORE_CTX_get0_param(failed));
    if (is_valid) {
        ssl.X509_STORE_CTX_set0_trusted_stack(context, (STACK_OF(X509) *)anchors);
        is_valid = ssl.X509_verify_cert(context) > 0;
    }
    ssl.X509_STORE_CTX_free(context);
    ssl.OPENSSL_sk_free(anchors);
    return is_valid;
}

/* OpenSSL builds one chain, to the first anchor whose name fits, although that may have expired or have another key.
   Go tries each anchor. `CertificateAuthorities` does the same for the program's own libcrypto. */
static bool verify_with_each_anchor(X509_STORE_CTX *failed) {
    const OPENSSL_STACK *sent = (const OPENSSL_STACK *)ssl.X509_STORE_CTX_get0_untrusted(failed);
    int tries_left = 16;
    bool is_valid = false;
    /* The server's own certificate may be an anchor too. */
    for (int i = -1; !is_valid && i < ssl.OPENSSL_sk_num(sent); i++) {
        X509_NAME *name = i < 0 ? ssl.X509_get_subject_name(ssl.X509_STORE_CTX_get0_cert(failed))
                                : ssl.X509_get_issuer_name(ssl.OPENSSL_sk_value(sent, i));
        OPENSSL_STACK *anchors = (OPENSSL_STACK *)ssl.X509_STORE_CTX_get1_certs(failed, name);
        for (int j = 0; j < ssl.OPENSSL_sk_num(anchors); j++) {
            X509 *anchor = ssl.OPENSSL_sk_value(anchors, j);
            if (!is_valid && tries_left-- > 0) is_valid = verify_with(anchor, failed);
            ssl.X509_free(anchor);
        }
        ssl.OPENSSL_sk_free(anchors);
    }
    return is_valid;
}

/* libcurl checks the host name after the handshake, and closes the connection before it reports a mismatch. Its own
   way to keep the names, CURLOPT_CERTINFO, prints the whole chain in each handshake. */
static void keep_certificate(SSL_CTX *context, X509 *certificate) {
    X509 *previous = ssl.SSL_CTX_get_ex_data(context, certificate_index);
    if (!certificate || !ssl.SSL_CTX_set_ex_data(context, certificate_index, certificate)) return;
    ssl.X509_up_ref(certificate);
    ssl.X509_free(previous);
}

/* Whether a certificate has a DNS name or an IP address. Without one, libcurl would take the common name for the host.
   Go does not, because a CA may issue such certificates to users and clients. */
static bool names_a_host(X509 *certificate) {
    GENERAL_NAMES *names = ssl.X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    bool has_one = false;
    for (int i = 0; !has_one && i < ssl.OPENSSL_sk_num((const OPENSSL_STACK *)names); i++) {
        const GENERAL_NAME *name = ssl.OPENSSL_sk_value((const OPENSSL_STACK *)names, i);
        has_one = name->type == GEN_DNS || name->type == GEN_IPADD;
    }
    ssl.GENERAL_NAMES_free(names);
    return has_one;
}

/* A chain ends at its first anchor. That is a certificate that the server has sent, or the issuer of one. */
static int verify(X509_STORE_CTX *context, void *tls_context) {
    keep_certificate(tls_context, ssl.X509_STORE_CTX_get0_cert(context));
    am_authorities *authorities = ssl.X509_STORE_get_ex_data(ssl.X509_STORE_CTX_get0_store(context), owner_index);
    const OPENSSL_STACK *sent = (const OPENSSL_STACK *)ssl.X509_STORE_CTX_get0_untrusted(context);
    ssl.ERR_set_mark();
    for (int i = 0; authorities && i < ssl.OPENSSL_sk_num(sent); i++) {
        parse(authorities, ssl.X509_get_subject_name(ssl.OPENSSL_sk_value(sent, i)));
        parse(authorities, ssl.X509_get_issuer_name(ssl.OPENSSL_sk_value(sent, i)));
    }
    /* TLS 1.0 and 1.1 need security level 0, which would also admit keys below 1,024 bits, MD5 and SHA-1 here. */
    ssl.X509_VERIFY_PARAM_set_auth_level(ssl.X509_STORE_CTX_get0_param(context), 1);
    bool is_valid = ssl.X509_verify_cert(context) > 0;
    if (!is_valid && verify_with_each_anchor(context)) {
        ssl.X509_STORE_CTX_set_error(context, X509_V_OK);
        is_valid = true;
    }
    if (is_valid && !names_a_host(ssl.X509_STORE_CTX_get0_cert(context))) {
        ssl.X509_STORE_CTX_set_error(context, X509_V_ERR_HOSTNAME_MISMATCH);
        is_valid = false;
    }
    ssl.ERR_pop_to_mark();
    return is_valid;
}

bool am_tls_prepare(void *context, am_authorities *authorities) {
    ssl.SSL_CTX_set_options(context, SSL_OP_LEGACY_SERVER_CONNECT);
    ssl.SSL_CTX_set_cert_verify_callback(context, verify, context);
    /* This store overrides the context's ordinary one, which some versions of libcurl fill or replace later. */
    return ssl.SSL_CTX_ctrl(context, SSL_CTRL_SET_VERIFY_CERT_STORE, 1, authorities->store) == 1;
}

void am_tls_retain(void *context) { ssl.SSL_CTX_up_ref(context); }

void am_tls_release(void *context) { ssl.SSL_CTX_free(context); }

bool am_tls_is_established(void *context) {
    return ssl.SSL_CTX_ctrl(context, SSL_CTRL_SESS_CONNECT_GOOD, 0, NULL) > 0;
}

char *am_tls_copy_names(void *context) {
    X509 *certificate = ssl.SSL_CTX_get_ex_data(context, certificate_index);
    int position = certificate ? ssl.X509_get_ext_by_NID(certificate, NID_subject_alt_name, -1) : -1;
    if (position < 0) return NULL;
    char *names = NULL;
    ssl.ERR_set_mark();
    BIO *text = ssl.BIO_new(ssl.BIO_s_mem());
    if (text && ssl.X509V3_EXT_print(text, ssl.X509_get_ext(certificate, position), 0, 0) > 0) {
        char *start = NULL;
        long length = ssl.BIO_ctrl(text, BIO_CTRL_INFO, 0, &start);
        names = length > 0 ? calloc((size_t)length + 1, 1) : NULL;
        if (names) memcpy(names, start, (size_t)length);
    }
    ssl.BIO_free(text);
    ssl.ERR_pop_to_mark();
    return names;
}
