/* SPDX-License-Identifier: Apache-2.0 */
/* Starts servers, and reads what they use of the machine. */
#include "tests/bench/server.h"

#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define START_MS 20000u

/* A shell waits for the end of a pipe that this process never closes. */
void
server_remove_later(const char *folder)
{
    const char *words[] = {
        "sh", "-c",
        "trap '' HUP INT TERM; read -r _; sleep 0.2; rm -rf -- \"$0\"", folder,
        NULL};
    int pipe;

    if (folder != NULL &&
        !g_spawn_async_with_pipes_and_fds(
            NULL, words, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL, -1, -1, -1,
            NULL, NULL, 0, NULL, &pipe, NULL, NULL, NULL)) {
        warnx("the folder %s will stay", folder);
    }
}

void
server_enter_folder(void)
{
    g_autofree char *folder = g_canonicalize_filename("bench-XXXXXX", NULL);

    if (mkdtemp(folder) == NULL || chdir(folder) != 0) {
        err(1, "cannot make the folder %s", folder);
    }
    server_remove_later(folder);
}

static struct sockaddr_in
loopback(unsigned port)
{
    return (struct sockaddr_in){.sin_family = AF_INET,
                                .sin_port = htons((uint16_t)port),
                                .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

unsigned
server_free_port(void)
{
    struct sockaddr_in address = loopback(0);
    socklen_t size = sizeof address;
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    if (fd < 0 || bind(fd, (struct sockaddr *)&address, size) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &size) != 0) {
        err(1, "cannot find a free port");
    }
    close(fd);
    return ntohs(address.sin_port);
}

static void
die_with_parent(void *unused G_GNUC_UNUSED)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
}

char *
server_start(Server *server, const char *name, const char *format, ...)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *command = NULL;
    g_autofree char *program = NULL;
    g_auto(GStrv) words = NULL;
    va_list arguments;
    int log;

    va_start(arguments, format);
    command = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    *server = (Server){0};
    if (!g_shell_parse_argv(command, NULL, &words, &error)) {
        return g_strdup(error->message);
    }
    /* Debian has some servers outside of a user's PATH. */
    program = g_find_program_in_path(words[0])
                  ?: g_build_filename("/usr/sbin", words[0], NULL);
    if (!g_file_test(program, G_FILE_TEST_IS_EXECUTABLE)) {
        return g_strdup_printf("%s is not installed", words[0]);
    }
    g_free(words[0]);
    words[0] = g_steal_pointer(&program);
    g_snprintf(server->log, sizeof server->log, "%s.log", name);
    log = open(server->log, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (log < 0) {
        err(1, "cannot make %s", server->log);
    }
    g_spawn_async_with_fds(NULL, words, NULL, G_SPAWN_DO_NOT_REAP_CHILD,
                           die_with_parent, NULL, &server->pid, -1, log, log,
                           &error);
    close(log);
    return error != NULL ? g_strdup(error->message) : NULL;
}

static bool
accepts(const char *address)
{
    struct sockaddr_in inet = loopback((unsigned)strtoul(address, NULL, 10));
    struct sockaddr_un local = {.sun_family = AF_UNIX};
    bool is_port = g_ascii_isdigit(address[0]) && strchr(address, '.') == NULL;
    int fd = socket(is_port ? AF_INET : AF_UNIX, SOCK_STREAM, 0);
    int result;

    if (fd < 0) {
        return false;
    }
    g_strlcpy(local.sun_path, address, sizeof local.sun_path);
    result = is_port ? connect(fd, (struct sockaddr *)&inet, sizeof inet)
                     : connect(fd, (struct sockaddr *)&local, sizeof local);
    close(fd);
    return result == 0;
}

static bool
has_ended(const Server *server)
{
    siginfo_t info = {0};

    waitid(P_PID, (id_t)server->pid, &info, WEXITED | WNOHANG | WNOWAIT);
    return info.si_pid != 0;
}

char *
server_await(const Server *server, const char *address)
{
    g_autofree char *log = NULL;
    const char *last;

    for (unsigned ms = 0; ms < START_MS && !has_ended(server); ms++) {
        if (accepts(address)) {
            return NULL;
        }
        g_usleep(1000);
    }
    if (!g_file_get_contents(server->log, &log, NULL, NULL)) {
        log = g_strdup("");
    }
    last = strrchr(g_strchomp(log), '\n');
    return g_strdup_printf("the server did not start: %s",
                           last != NULL     ? last + 1
                           : log[0] != '\0' ? log
                                            : "it printed nothing");
}

void
server_stop(Server *server)
{
    if (server->pid != 0) {
        kill(server->pid, SIGKILL);
        waitpid(server->pid, NULL, 0);
        server->pid = 0;
    }
}

double
server_cpu_seconds(const Server *server)
{
    struct timespec time;
    clockid_t clock;

    if (server->pid == 0 || clock_getcpuclockid(server->pid, &clock) != 0 ||
        clock_gettime(clock, &time) != 0) {
        return 0;
    }
    return (double)time.tv_sec + (double)time.tv_nsec * 1e-9;
}

double
server_memory_bytes(const Server *server)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/statm", server->pid);
    g_autofree char *text = NULL;

    if (!g_file_get_contents(path, &text, NULL, NULL)) {
        return 0;
    }
    return g_ascii_strtod(text + strcspn(text, " "), NULL) * getpagesize();
}

double
server_children_cpu_seconds(void)
{
    struct rusage usage;

    getrusage(RUSAGE_CHILDREN, &usage);
    return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) * 1e-6;
}
