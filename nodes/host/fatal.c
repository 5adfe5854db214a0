/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the signals that a crash causes. */
#include "nodes/host/fatal.h"

#include <dlfcn.h>
#include <errno.h>
#include <execinfo.h>
#include <limits.h>
#include <link.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <glib.h>

#include "nodes/host/line_counts.h"

#define STACK_SIZE ((size_t)64 * 1024)
#define FRAMES_MAX 32
/* A sane request has at most this size, plus twice that of the process. */
#define SANE_SIZE ((size_t)2 << 30)

/* GLib keeps the text of a failed g_assert() here, for core files. */
extern char *__glib_assert_msg;

/* The C library keeps the text of a failed assert() and of its own checks here.
 * The variable is private, but debuggers rely on it, too. */
struct AbortMessage {
    unsigned size;
    char text[];
};

static void on_signal(int signal);
static const char *assertion(void);
static void put_frame(int fd, const void *frame);
static void put(int fd, const char *text, size_t size);

static void (*report_fatal)(int signal);
static struct AbortMessage **abort_message;
static bool prepared;
static bool refused; /* GLib has logged an error with errno ENOMEM */
static int entered;

void
fatal_prepare(void)
{
    void *frames[2];

    if (!prepared) {
        abort_message = dlvsym(RTLD_DEFAULT, "__abort_msg", "GLIBC_PRIVATE");
        /* The first call loads libgcc, which a signal handler must not do. */
        backtrace(frames, 2);
        prepared = true;
    }
}

void
fatal_install(void (*report)(int signal))
{
    static const int signals[] = {SIGSEGV, SIGABRT, SIGBUS, SIGFPE,
                                  SIGILL,  SIGTRAP, SIGSYS, SIGXCPU};
    struct sigaction action = {.sa_handler = on_signal};
    struct rlimit none = {0, 0};

    report_fatal = report;
    fatal_prepare();
    fatal_watch_glib();
    setrlimit(RLIMIT_CORE, &none);
    fatal_thread();
    action.sa_flags = (int)(SA_ONSTACK | SA_NODEFER | SA_RESETHAND);
    for (size_t i = 0; i < G_N_ELEMENTS(signals); i++) {
        sigaction(signals[i], &action, NULL);
    }
}

void
fatal_thread(void)
{
    stack_t stack = {.ss_size = STACK_SIZE};

    stack.ss_sp = mmap(NULL, STACK_SIZE, PROT_READ | PROT_WRITE,
                       MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (stack.ss_sp != MAP_FAILED) {
        sigaltstack(&stack, NULL);
    }
}

void
fatal_describe(int fd)
{
    void *frames[FRAMES_MAX];
    const char *text = fatal_lacks_memory() ? FATAL_NO_MEMORY : assertion();
    int count = backtrace(frames, FRAMES_MAX);

    put(fd, text, strcspn(text, "\n"));
    put(fd, "\n", 1);
    for (int i = 0; i < count; i++) {
        put_frame(fd, frames[i]);
    }
}

bool
fatal_lacks_memory(void)
{
    struct rusage usage;
    size_t size;
    void *room;

    if (!(refused || errno == ENOMEM) || getrusage(RUSAGE_SELF, &usage) != 0) {
        return false;
    }
    size = SANE_SIZE + 2 * 1024 * (size_t)usage.ru_maxrss;
    room = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
                -1, 0);
    return room == MAP_FAILED || munmap(room, size) != 0;
}

/* GLib raises SIGTRAP after this. If it has no memory for the message either,
 * it aborts without a call. */
static void
on_error(const char *domain, GLogLevelFlags level, const char *message,
         void *data)
{
    (void)domain;
    (void)level;
    (void)data;
    refused = errno == ENOMEM;
    if (!fatal_lacks_memory()) {
        /* GLib's own handler would not return, and put this frame first. */
        g_printerr("%s\n", message);
    }
}

void
fatal_watch_glib(void)
{
    g_log_set_handler("GLib", G_LOG_LEVEL_ERROR | G_LOG_FLAG_FATAL, on_error,
                      NULL);
    g_log_set_handler(NULL, G_LOG_LEVEL_ERROR | G_LOG_FLAG_FATAL, on_error,
                      NULL);
}

static const char *
assertion(void)
{
    if (__glib_assert_msg != NULL) {
        return __glib_assert_msg;
    }
    if (abort_message != NULL && *abort_message != NULL) {
        return (*abort_message)->text;
    }
    return "";
}

/* Formats the number itself, because printf() is not safe in a signal
 * handler. */
static void
put_frame(int fd, const void *frame)
{
    char text[32];
    char *at = text + sizeof text;
    struct link_map *object;
    char program[PATH_MAX];
    const char *path;
    Dl_info info;
    uintptr_t address;

    if (dladdr1(frame, &info, (void **)&object, RTLD_DL_LINKMAP) == 0) {
        return;
    }
    path = object->l_name;
    if (path[0] == '\0') { /* the program itself */
        ssize_t size = readlink("/proc/self/exe", program, sizeof program - 1);

        program[MAX(size, 0)] = '\0';
        path = program;
    }
    address = (uintptr_t)frame - object->l_addr;
    *--at = '\n';
    *--at = ')';
    do {
        *--at = "0123456789abcdef"[address % 16];
        address /= 16;
    } while (address != 0);
    put(fd, path, strlen(path));
    put(fd, "(+0x", 4);
    put(fd, at, (size_t)(text + sizeof text - at));
}

static void
put(int fd, const char *text, size_t size)
{
    if (write(fd, text, size) < 0) {
        return; /* nobody is left to read the report */
    }
}

/* Another thread may crash at the same time, or the report itself. Such a
 * signal waits until the process ends. SA_RESETHAND makes the second signal of
 * a kind end the process. */
static void
on_signal(int signal)
{
    if (__atomic_exchange_n(&entered, 1, __ATOMIC_SEQ_CST) == 0) {
        report_fatal(signal);
        if (line_counts_exist()) {
            /* The crash may have left a lock of malloc() taken. */
            alarm(1);
            line_counts_write();
        }
    }
    raise(signal);
}
