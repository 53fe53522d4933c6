// A slow disk: each synchronization first waits for as many seconds as the file SLOW_SYNC says.
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int slowly(long call, int descriptor) {
    FILE *file = fopen(getenv("SLOW_SYNC"), "re");
    double seconds;
    if (file) {
        if (fscanf(file, "%lf", &seconds) == 1) usleep((useconds_t)(seconds * 1e6));
        fclose(file);
    }
    return (int)syscall(call, descriptor);
}

int fsync(int descriptor) { return slowly(SYS_fsync, descriptor); }
int fdatasync(int descriptor) { return slowly(SYS_fdatasync, descriptor); }
