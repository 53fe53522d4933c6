#define _GNU_SOURCE
#include <sys/syscall.h>
#include <unistd.h>

int am_socket(int family, int type, int protocol) {
    return (int)syscall(SYS_socket, (long)family, (long)type, (long)protocol);
}
