// A resolver to preload: the lookup of hangs.test never ends, and that of works.test gives the address in
// the file of that name, or else the loopback address. No name server is asked.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    while (name && strcmp(name, "hangs.test") == 0) pause();
    char address[64] = "127.0.0.1";
    if (name && strcmp(name, "works.test") == 0) {
        FILE *file = fopen(name, "r");
        if (file) {
            if (!fgets(address, sizeof address, file)) address[0] = 0;
            fclose(file);
        }
        name = address;
    }
    struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
    numeric.ai_flags |= AI_NUMERICHOST;
    __typeof__(getaddrinfo) *next = dlsym(RTLD_NEXT, "getaddrinfo");
    return next(name, service, &numeric, found);
}
