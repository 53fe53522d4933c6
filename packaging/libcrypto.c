/* openssl.cnf is written for the system's libcrypto. It can demand modules, such as FIPS, that the one in the program
 * cannot load, which would leave it without digests and random bytes. */

#include <openssl/crypto.h>

__attribute__((constructor)) static void ignore_configuration(void) {
    OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
}
