/* Writes the crash report. It needs no heap memory, file descriptor, thread or other program, because running out of
   one of these may have caused the crash. Only the list of threads for SIGQUIT is read from /proc. */

#define _GNU_SOURCE
#include "crash.h"
#include "internal.h"
#include "version.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

/* The process exits after this many seconds, even if nobody reads standard error. */
enum { PATIENCE = 5 };
/* How long another thread may take to write its stack trace, in milliseconds. */
enum { PATIENCE_WITH_THREAD = 250 };

static const struct {
    int number;
    const char *reason;
} reported[] = {
    {SIGILL, "SIGILL, a failed check"},
    {SIGTRAP, "SIGTRAP, a failed check"},
    {SIGABRT, "SIGABRT, a failed check in a library, or no memory"},
    {SIGSEGV, "SIGSEGV, an invalid address or a stack overflow"},
    {SIGBUS, "SIGBUS, an invalid address or a mapped file that cannot be read"},
    {SIGFPE, "SIGFPE, an arithmetic error"},
    {SIGSYS, "SIGSYS, a forbidden system call"},
    {SIGQUIT, "SIGQUIT"},
};
enum { REPORTED_COUNT = sizeof reported / sizeof *reported };

/* The signal that is being reported, or 0 if there is none. */
static atomic_int cause;
/* The last thread that has written its frames. */
static atomic_int answered;
/* The version line. It is built at startup, before memory can be corrupted. */
static Text identity;
/* This thread's report, while its stack is being unwound. */
static _Thread_local Text *unfinished;

/* Raises the signal again, so that the parent sees it and a core is dumped. SIGQUIT exits with status 2, as in Go. */
static _Noreturn void end(int ignored) {
    if (cause == SIGQUIT) _exit(2);
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, cause);
    signal(cause, SIG_DFL);
    pthread_sigmask(SIG_UNBLOCK, &set, NULL);
    raise(cause);
    /* PID 1 of a container cannot kill itself. */
    _exit(128 + cause);
}

static void add_heading(Text *text, pid_t thread, const char *name) {
    am_text_add(text, "thread ");
    am_text_add_number(text, (uintptr_t)thread, 10);
    am_text_add(text, " (");
    am_text_add(text, name);
    am_text_add(text, "):\n");
}

static void write_this_thread(Text *text) {
    char name[16] = {0};
    prctl(PR_GET_NAME, name);
    add_heading(text, gettid(), name);
    unfinished = text;
    am_text_add_frames(text);
    unfinished = NULL;
    am_text_write(text);
    answered = gettid();
}

/* Reports a thread that does not handle the signal, for example because it is blocked on disk I/O. */
static void write_silent_thread(Text *text, int threads, const char *thread) {
    char name[17] = {0};
    int file = openat(openat(threads, thread, O_PATH), "comm", O_RDONLY);
    ssize_t count = read(file, name, sizeof name - 1);
    if (count > 0) name[count - 1] = 0;
    add_heading(text, atoi(thread), name);
    am_text_add(text, "    does not answer\n");
    am_text_write(text);
}

/* Signals the threads one at a time, so that their output does not interleave. */
static void write_other_threads(Text *text) {
    int threads = open("/proc/self/task", O_RDONLY | O_DIRECTORY);
    _Alignas(struct dirent64) char entries[2048];
    for (ssize_t count; (count = getdents64(threads, entries, sizeof entries)) > 0;) {
        for (ssize_t at = 0; at < count;) {
            const struct dirent64 *entry = (const struct dirent64 *)(entries + at);
            at += entry->d_reclen;
            pid_t thread = atoi(entry->d_name);
            if (thread == 0 || thread == gettid() || tgkill(getpid(), thread, SIGQUIT) != 0) continue;
            for (int waited = 0; waited < PATIENCE_WITH_THREAD && answered != thread; waited++) poll(NULL, 0, 1);
            if (answered != thread) write_silent_thread(text, threads, entry->d_name);
        }
    }
}

static void add_reason(Text *text, const siginfo_t *info) {
    am_text_add(text, info->si_signo == SIGQUIT ? "amserver quits: " : "amserver crashed: ");
    for (int i = 0; i < REPORTED_COUNT; i++) {
        if (reported[i].number == info->si_signo) am_text_add(text, reported[i].reason);
    }
    if (info->si_code == SI_USER) {
        am_text_add(text, " (sent by process ");
        am_text_add_number(text, (uintptr_t)info->si_pid, 10);
        am_text_add(text, ")");
    } else if (info->si_code > 0 && (info->si_signo == SIGSEGV || info->si_signo == SIGBUS)) {
        am_text_add(text, " (address 0x");
        am_text_add_number(text, (uintptr_t)info->si_addr, 16);
        am_text_add(text, ")");
    }
    am_text_add(text, "\n");
}

static void report(int number, siginfo_t *info, void *context) {
    /* The unwinder itself has crashed on a corrupted stack. */
    if (unfinished) {
        am_text_write(unfinished);
        end(0);
    }
    Text text = {0};
    int none = 0;
    if (!atomic_compare_exchange_strong(&cause, &none, number)) {
        if (number == SIGQUIT && info->si_code != SI_TKILL) return;
        write_this_thread(&text);
        /* Block, so that the thread stays in the reported state. */
        while (true) pause();
    }
    sigset_t alarms;
    sigemptyset(&alarms);
    sigaddset(&alarms, SIGALRM);
    signal(SIGALRM, end);
    pthread_sigmask(SIG_UNBLOCK, &alarms, NULL);
    alarm(PATIENCE);

    add_reason(&text, info);
    am_text_write(&text);
    am_text_write(&identity);
    write_this_thread(&text);
    if (number == SIGQUIT) write_other_threads(&text);
    end(0);
}

void am_report_crashes(void) {
    am_text_add(&identity, "version ");
    am_text_add(&identity, am_version());
    identity.count -= 1; /* The line end. */
    am_text_add(&identity, ", commit ");
    am_text_add(&identity, am_commit());
    am_text_add(&identity, ", build id ");
    am_text_add_build_id(&identity);
    am_text_add(&identity, "\n");

    static char stack[SIGNAL_STACK_SIZE];
    sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
    /* SA_NODEFER: a fault within the handler must reach it too. */
    struct sigaction action = {.sa_sigaction = report, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER};
    sigaddset(&action.sa_mask, SIGQUIT);
    for (int i = 0; i < REPORTED_COUNT; i++) sigaction(reported[i].number, &action, NULL);
}
