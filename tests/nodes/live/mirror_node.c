/* SPDX-License-Identifier: Apache-2.0 */
/* The node's files are "conf" and "log". */
#include "tests/nodes/live/mirror_node.h"

#include <check.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/live/config/live_address.h"

static char *build, *folder;
static pid_t node;
static long port; /* that the system chose for the node */
static int passed[2];
static const char *passed_count;

void
mirror_node_set_up(void)
{
    signal(SIGPIPE, SIG_IGN);
    build = g_get_current_dir();
    folder = g_dir_make_tmp("seedbed-mirror-XXXXXX", NULL);
    ck_assert_int_eq(chdir(folder), 0);
}

void
mirror_node_tear_down(void)
{
    g_autofree char *quoted = g_shell_quote(folder);
    g_autofree char *command = g_strconcat("rm -rf ", quoted, NULL);

    if (node != 0) {
        kill(node, SIGTERM);
        ck_assert_int_eq(mirror_node_wait(), 0);
    }
    ck_assert_int_eq(chdir(build), 0);
    ck_assert(g_spawn_command_line_sync(command, NULL, NULL, NULL, NULL));
    g_free(build);
    g_free(folder);
}

/* Also empties the log. */
static void
configure(const char *lines)
{
    g_autofree char *text =
        g_strdup_printf("%s\nself = 1\ndata = data\npeer.1 = unix:peer\n"
                        "program = %s/tests/nodes/live/mirror.so\n",
                        lines, build);

    ck_assert(g_file_set_contents("conf", text, -1, NULL));
    ck_assert_int_eq(close(creat("log", 0600)), 0);
}

void
mirror_node_pass(int first, int second, const char *count)
{
    passed[0] = fcntl(first, F_DUPFD_CLOEXEC, 10);
    passed[1] = fcntl(second, F_DUPFD_CLOEXEC, 10);
    passed_count = count;
}

pid_t
mirror_node_spawn(const char *lines)
{
    g_autofree char *program = g_build_filename(build, "seedbed-node", NULL);

    configure(lines);
    node = fork();
    if (node == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (passed_count != NULL) {
            dup2(passed[0], 3);
            dup2(passed[1], 4);
            g_setenv("LISTEN_FDS", passed_count, TRUE);
            g_setenv("LISTEN_PID", g_strdup_printf("%d", getpid()), FALSE);
        }
        if (freopen("log", "a", stderr) != NULL) {
            execl(program, program, "--config", "conf", (char *)NULL);
        }
        _exit(127);
    }
    ck_assert_int_gt(node, 0);
    return node;
}

static char *
read_log(void)
{
    char *log = NULL;

    ck_assert(g_file_get_contents("log", &log, NULL, NULL));
    return log;
}

pid_t
mirror_node_start(const char *lines)
{
    g_autofree char *log = NULL;
    const char *line;

    mirror_node_spawn(lines);
    mirror_node_logs("started: ");
    log = read_log();
    line = strstr(log, ":0, port ");
    port = line == NULL ? 0 : strtol(line + strlen(":0, port "), NULL, 10);
    return node;
}

void
mirror_node_reload(const char *lines, const char *text)
{
    configure(lines);
    kill(node, SIGHUP);
    mirror_node_logs(text);
}

int
mirror_node_wait(void)
{
    int status;

    ck_assert_int_eq(waitpid(node, &status, 0), node);
    node = 0;
    ck_assert(WIFEXITED(status));
    return WEXITSTATUS(status);
}

bool
mirror_node_has_logged(const char *text)
{
    g_autofree char *log = read_log();

    return strstr(log, text) != NULL;
}

void
mirror_node_logs(const char *text)
{
    for (unsigned i = 0; !mirror_node_has_logged(text); i++) {
        if (i == 12000) {
            ck_abort_msg("the log lacks '%s':\n%.1500s", text, read_log());
        }
        g_usleep(10000);
    }
}

int
mirror_node_dial(const char *address)
{
    const struct timeval patience = {120, 0};
    g_autofree char *text = g_str_has_suffix(address, ":0")
                                ? g_strdup_printf("tcp:127.0.0.1:%ld", port)
                                : g_strdup(address);
    LiveAddress where;
    int fd;

    ck_assert(live_address_parse(&where, text, NULL));
    fd = socket(where.socket.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    ck_assert_int_eq(connect(fd, (struct sockaddr *)&where.socket, where.size),
                     0);
    return fd;
}

int
mirror_node_ask(const char *address, char mode)
{
    int fd = mirror_node_dial(address);

    ck_assert_int_eq(write(fd, &mode, 1), 1);
    return fd;
}

bool
mirror_node_echoes(int fd)
{
    char byte = 0;
    bool echoed;

    errno = 0;
    echoed = write(fd, "e", 1) == 1 && read(fd, &byte, 1) == 1;
    ck_assert_int_ne(errno, EAGAIN);
    return echoed && byte == 'e';
}
