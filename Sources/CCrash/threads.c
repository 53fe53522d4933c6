/* The linker sends each call of pthread_create here (--wrap), also those of SwiftNIO, which offers no other way to
 * prepare its threads and traps if one cannot be started. */

#define _GNU_SOURCE
#include "crash.h"
#include "internal.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef struct {
    void *(*function)(void *);
    void *argument;
} Start;

int __real_pthread_create(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);

static atomic_bool threads_are_required;

void am_require_threads(bool is_required) { threads_are_required = is_required; }

/* The signal stack is a part of the thread's own stack. It takes no memory until it is used. */
static void *run(void *given) {
    Start start = *(Start *)given;
    free(given);
    char stack[SIGNAL_STACK_SIZE];
    sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
    void *result = start.function(start.argument);
    sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
    return result;
}

static _Noreturn void give_up(int code) {
    static Text text;
    static pthread_mutex_t first = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&first);
    am_text_add(&text, "amserver: error: cannot start a thread: ");
    am_text_add(&text, strerror(code));
    am_text_add(&text, "; raise the limit on processes (pids.max, TasksMax, ulimit -u)\n");
    am_text_write(&text);
    _exit(1);
}

int __wrap_pthread_create(
    pthread_t *thread, const pthread_attr_t *attributes, void *(*function)(void *), void *argument) {
    Start *start = malloc(sizeof *start);
    if (!start) return EAGAIN;
    *start = (Start){function, argument};
    int code = __real_pthread_create(thread, attributes, run, start);
    if (code == 0) return 0;
    free(start);
    if (threads_are_required) give_up(code);
    return code;
}
