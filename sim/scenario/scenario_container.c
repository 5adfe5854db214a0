/* SPDX-License-Identifier: Apache-2.0 */
/* As in Docker, names may have any case, and need no prefix. */
#include "sim/scenario/scenario_container.h"

#include <signal.h>
#include <string.h>

#define DOCKER_CAPABILITIES 0xa80425fbu

/* Both lists are in the order of Linux's numbers. */
static const char resources[] =
    "cpu fsize data stack core rss nproc nofile memlock as locks sigpending "
    "msgqueue nice rtprio rttime pids";
static const char capabilities[] =
    "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID "
    "SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW "
    "IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT "
    "SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD "
    "LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG "
    "WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE";

/* Returns -1 if @word is none of the words of @list. */
static int
index_of(const char *list, const char *word)
{
    g_auto(GStrv) words = g_strsplit(list, " ", -1);
    int index = (int)g_strv_length(words);

    while (--index >= 0 && g_ascii_strcasecmp(words[index], word) != 0) {
    }
    return index;
}

static const char *
without(const char *prefix, const char *name)
{
    return g_ascii_strncasecmp(name, prefix, strlen(prefix)) == 0
               ? name + strlen(prefix)
               : name;
}

unsigned
scenario_container_signal(const char *name)
{
    for (int number = 1; *name != '\0' && number <= SIGRTMAX; number++) {
        g_autofree char *names =
            number < SIGRTMIN
                ? g_strdup_printf("%d %s", number,
                                  sigabbrev_np(number) ?: "TERM")
                : g_strdup_printf("%d RTMIN+%d RTMAX-%d%s", number,
                                  number - SIGRTMIN, SIGRTMAX - number,
                                  number == SIGRTMIN   ? " RTMIN"
                                  : number == SIGRTMAX ? " RTMAX"
                                                       : "");

        if (index_of(names, without("SIG", name)) >= 0) {
            return (unsigned)number;
        }
    }
    return 0;
}

ScenarioLimit
scenario_container_limit(const char *line)
{
    g_auto(GStrv) parts = g_strsplit_set(line, "=:", 3);
    gint64 soft, hard;

    g_assert(parts[0] != NULL && parts[1] != NULL);
    if (!g_ascii_string_to_signed(parts[1], 10, -1, G_MAXINT64, &soft, NULL) ||
        !g_ascii_string_to_signed(parts[2] ?: parts[1], 10, -1, G_MAXINT64,
                                  &hard, NULL) ||
        (uint64_t)soft > (uint64_t)hard) {
        return (ScenarioLimit){.resource = -1};
    }
    return (ScenarioLimit){index_of(resources, parts[0]), (uint64_t)soft,
                           (uint64_t)hard};
}

ScenarioPrivileges
scenario_container_privileges(const ScenarioCommand *command)
{
    g_auto(GStrv) words = g_strsplit(command->privileges ?: "", " ", -1);
    ScenarioPrivileges all = {.capabilities = command->like_docker
                                                  ? DOCKER_CAPABILITIES
                                                  : UINT64_MAX};

    for (char **word = words; *word != NULL; word++) {
        const char *name = without("CAP_", without("-", *word));
        int index = index_of(capabilities, name);
        uint64_t bits = index >= 0 ? (uint64_t)1 << index : UINT64_MAX;

        if (index >= 0 || g_ascii_strcasecmp(name, "ALL") == 0) {
            all.capabilities = **word == '-' ? all.capabilities & ~bits
                                             : all.capabilities | bits;
        } else if (strcmp(*word, "no-new-privileges") == 0) {
            all.no_new = true;
        } else if (**word != '\0') {
            g_strlcpy(all.wrong, *word, sizeof all.wrong);
        }
    }
    return all;
}

static char *
found(const char *text, const char *expected)
{
    g_autofree char *shown = g_strescape(text, NULL);

    return g_strdup_printf("found \"%.60s\", expected %s", shown, expected);
}

char *
scenario_container_check(const ScenarioCommand *command, const char **key)
{
    ScenarioPrivileges privileges = scenario_container_privileges(command);

    for (char **at = command->limits.lines; at != NULL && *at != NULL; at++) {
        if (scenario_container_limit(*at).resource < 0) {
            *key = "limits";
            return found(*at, "a limit such as nofile, with a number or with a "
                              "soft value that does not exceed the hard one");
        }
    }
    if (privileges.wrong[0] != '\0') {
        *key = "privileges";
        return found(privileges.wrong, "a capability such as NET_ADMIN");
    }
    if (command->stop_signal != NULL &&
        scenario_container_signal(command->stop_signal) == 0) {
        *key = "stop_signal";
        return found(command->stop_signal, "a signal such as SIGQUIT");
    }
    *key = command->user_groups       ? "user_groups"
           : command->post_start.user ? "post_start.user"
           : command->pre_stop.user   ? "pre_stop.user"
                                      : NULL;
    return *key != NULL && command->image == NULL
               ? g_strdup("found a key for images, expected it beside image")
               : NULL;
}

void
scenario_container_clear(ScenarioCommand *command)
{
    g_free(command->stop_signal);
    g_free(command->privileges);
    g_free(command->user_groups);
    g_free(command->post_start.command);
    g_free(command->post_start.user);
    g_free(command->pre_stop.command);
    g_free(command->pre_stop.user);
    g_strfreev(command->limits.lines);
    g_strfreev(command->limits.places);
    g_strfreev(command->sysctls.lines);
    g_strfreev(command->sysctls.places);
}
