// The name server of the procedures. The file dns/NAME holds the address of a name, and while the file dns/silent
// exists, each lookup times out. No query leaves the process.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <unistd.h>

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    __typeof__(getaddrinfo) *next = dlsym(RTLD_NEXT, "getaddrinfo");
    struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
    numeric.ai_flags |= AI_NUMERICHOST;
    if (next(name, service, &numeric, found) == 0) return 0;
    if (access("dns/silent", F_OK) == 0) {
        sleep(2);
        return EAI_AGAIN;
    }
    char path[300], address[64];
    snprintf(path, sizeof path, "dns/%s", name);
    FILE *file = fopen(path, "re");
    if (!file) return EAI_NONAME;
    int count = fscanf(file, "%63s", address);
    fclose(file);
    return count == 1 ? next(address, service, &numeric, found) : EAI_NONAME;
}
