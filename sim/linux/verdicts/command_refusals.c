/* SPDX-License-Identifier: Apache-2.0 */
/* Most programs ask for things that they can do without, and that must not
 * excuse a bug. So a refusal is suspect only for a short while, and never again
 * once the program has survived it: a server that asks at each start is still
 * blamed if its recovery fails. The program's last lines must also point to
 * the refusal. */
#include "sim/linux/verdicts/command_refusals.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/engine/record.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/util/pinned_names.h"

/* A program that gives up needs no more, even for a stack trace. */
#define SUSPECT_TIME  SIM_S
#define SUSPECT_CALLS 2000u
/* For each kind. */
#define KEPT_MAX  64u
#define SHOWN_MAX 3u

/* A MAILBOX_REFUSAL_FILE outside the folders that the kernel makes up. */
enum { HOST_FILE = MAILBOX_REFUSAL_KINDS };

typedef struct Entry {
    CommandRefusal row;
    enum { UNDECIDED, SUSPECT, SURVIVED } state;
    SimTime since;  /* when it became suspect */
    uint64_t calls; /* CommandRefusals.calls at that time */
    uint64_t process;
    uint64_t heir; /* @process, or its parent after it has failed */
    bool failed;   /* @process has ended with an error */
    bool finished; /* @process has ended with status 0 */
    bool fatal;    /* @process has failed while the refusal was suspect */
    bool outlived; /* a parent has gone on after such a failure */
    int error;     /* the errno that @process has got; 0: not known */
} Entry;

static const struct {
    const char *label, *hint;
} kinds[] = {
    [MAILBOX_REFUSAL_GAP] = {"refused", "Linux allows this; if the program "
                                        "needs it, Seedbed may be the cause"},
    [MAILBOX_REFUSAL_FILE] = {"missing",
                              "if Linux has this file and the program "
                              "needs it, Seedbed may be the cause"},
    [MAILBOX_REFUSAL_PERMISSION] = {"denied", "if the program needs this, try "
                                              "`user: root`"},
    [MAILBOX_REFUSAL_CONNECTION] = {"no listener",
                                    "the connection was refused"},
    [MAILBOX_REFUSAL_HOST] =
        {"no host", "programs have to repeat a look-up after a failure"},
    [HOST_FILE] = {"not shared", "if the program needs this file of the "
                                 "machine, add it or a copy to the key share"},
};

/* clang-format off */
/* Requests that also fail on Linux, or that no program depends on. */
static const char *const ignored[] = {
    "/dev/fd/*", "/dev/log", "/dev/mqueue/*", "/dev/pts/*", "/dev/seedbed-*", "/dev/shm/*",
    "/dev/tty", "/etc/gai.conf", "/etc/host.conf", "/etc/ld.so.*",
    "/etc/gnutls/config", "/etc/terminfo",
    "/proc/*/fd/*", "/run/*", "/sys/fs/selinux", "/usr/local/lib/python3*",
    "/var/run/*", "*__pycache__*", "epoll_ctl()", "setpgid()", "setsid()",
    "*access*(/)", "*access*(/bin*", "*access*(/lib*", "*access*(/sbin*",
    "*access*(/usr*", NULL};
/* Files that runtimes look for, and do without. */
static const char *const optional_files[] = {
    "/proc/*/coredump_filter", "/proc/*/task/*", "/proc/*cgroup*",
    "/proc/sys/crypto/*", "/sys/devices/system/*", "/sys/fs/*",
    "/sys/kernel/mm/*", NULL};
static const char *const made_up_files[] = {"/dev/*", "/proc/*", "/sys/*", NULL};
/* The made-up files that Linux may have. Others are probably misspelled. */
static const char *const linux_files[] = {
    "/dev/*/*", "/dev/console", "/dev/fuse", "/dev/hugepages", "/dev/hwrng",
    "/dev/kmsg", "/dev/kvm", "/dev/loop*", "/dev/mem", "/dev/mqueue", "/dev/ptp*",
    "/dev/rtc*", "/dev/tty*", "/dev/vd*", "/dev/watchdog*", "/proc/*/*",
    "/proc/*info", "/proc/*stat", "/proc/*stats", "/proc/cgroups",
    "/proc/config.gz", "/proc/crypto", "/proc/devices", "/proc/interrupts",
    "/proc/io*", "/proc/irq", "/proc/k*", "/proc/locks", "/proc/misc",
    "/proc/modules", "/proc/pressure", "/proc/softirqs", "/proc/sys*", "/sys/*",
    NULL};
/* How programs print the errors of refusals, as regular expressions. */
#define WORDS(error, text) [error] = (#error "|" text)
static const char *const error_words[] = {
    [0] = "not supported",
    WORDS(EACCES, "permission denied"), WORDS(EADDRNOTAVAIL, "cannot assign"),
    WORDS(ECONNREFUSED, "connection refused"), WORDS(EINVAL, "invalid argument"),
    WORDS(EMSGSIZE, "message too long"), WORDS(ENOSPC, "no space left"),
    WORDS(ENOPROTOOPT, "protocol not available"), WORDS(ENXIO, "no such device"),
    WORDS(ENOSYS, "not implemented"), WORDS(EROFS, "read-only file system"),
    WORDS(EAFNOSUPPORT, "not supported"),
    WORDS(EPROTONOSUPPORT, "not supported"),
    WORDS(ESOCKTNOSUPPORT, "not supported"),
    WORDS(EOPNOTSUPP, "ENOTSUP|not supported"),
    WORDS(EPERM, "not permitted|permission denied")};
/* clang-format on */

static bool
matches(const char *const *patterns, const char *path)
{
    for (; *patterns != NULL; patterns++) {
        if (strncmp(*patterns, path, strcspn(*patterns, "*")) == 0 &&
            g_pattern_match_simple(*patterns, path)) {
            return true;
        }
    }
    return false;
}

/* The files of another process are missing if it has ended. */
static bool
is_ignored(const char *path, uint64_t process)
{
    return matches(ignored, path) ||
           (g_str_has_prefix(path, "/proc/") && g_ascii_isdigit(path[6]) &&
            g_ascii_strtoull(path + 6, NULL, 10) != process);
}

void
command_refusals_clear(CommandRefusals *self)
{
    g_queue_clear_full(&self->entries, g_free);
}

/* Moves the entry for @row to the front and returns it. A new entry may take
 * the place of the oldest of its kind. */
static Entry *
entry_for(CommandRefusals *self, const CommandRefusal *row)
{
    unsigned count = 0;

    for (GList *link = self->entries.head; link != NULL; link = link->next) {
        Entry *entry = link->data;
        bool same = entry->row.kind == row->kind &&
                    strcmp(entry->row.what, row->what) == 0 &&
                    strcmp(entry->row.program, row->program) == 0;

        if (same || (entry->row.kind == row->kind && ++count == KEPT_MAX)) {
            entry->state = same ? entry->state : UNDECIDED;
            g_queue_unlink(&self->entries, link);
            g_queue_push_head_link(&self->entries, link);
            return entry;
        }
    }
    g_queue_push_head(&self->entries, g_new0(Entry, 1));
    return self->entries.head->data;
}

static void
add(CommandRefusals *self, const MailboxFields *fields, Slice text,
    Checks *checks, NodeId id)
{
    SimTime now = checks_now(checks);
    CommandRefusal row = {.kind = (unsigned)fields->refusal.kind, .at = now};
    uint64_t process = fields->refusal.process;
    Entry *entry;

    /* A program can overwrite the mailbox. */
    if (fields->refusal.kind >= MAILBOX_REFUSAL_KINDS ||
        fields->refusal.name_size >= text.size) {
        return;
    }
    commands_companion_copy(row.program, sizeof row.program,
                            slice_sub(text, 0, fields->refusal.name_size));
    commands_companion_copy(
        row.what, sizeof row.what,
        slice_of(text.data + fields->refusal.name_size + 1,
                 text.size - fields->refusal.name_size - 1));
    if (row.kind == MAILBOX_REFUSAL_OUTSIDE) {
        g_strlcpy(self->outside, row.what, sizeof self->outside);
        return;
    }
    /* Tests may skip themselves without an engine, so a pass says it, too. */
    if (row.kind == MAILBOX_REFUSAL_ENGINE) {
        const Scenario *scenario = checks_scenario(checks);
        const NodeGroup *group =
            node_group_of(scenario->hosts, scenario->host_group_count, id);
        g_autofree char *item =
            g_strconcat(row.what, " in ",
                        group && group->name ? group->name : "a node", NULL);

        checks_omit(checks,
                    "a run has no Docker socket, so move the containers of "
                    "Testcontainers or a similar tool into the Compose file; "
                    "requested",
                    item);
        return;
    }
    if (row.kind != MAILBOX_REFUSAL_GAP && is_ignored(row.what, process)) {
        return;
    }
    if (row.kind == MAILBOX_REFUSAL_FILE && !matches(made_up_files, row.what)) {
        row.kind = HOST_FILE;
    }
    entry = entry_for(self, &row);
    if (entry->state == UNDECIDED || entry->fatal) {
        bool outlived = entry->state == SURVIVED ||
                        (entry->state == SUSPECT && entry->outlived);

        *entry = (Entry){.state = SUSPECT, .since = now, .calls = self->calls};
        entry->outlived = outlived;
    }
    entry->error = fields->refusal.error < G_N_ELEMENTS(error_words)
                       ? (int)fields->refusal.error
                       : 0;
    entry->row = row;
    entry->process = entry->heir = process;
    entry->finished = false;
}

void
command_refusals_probe(CommandRefusals *self, const Effect *probe,
                       Checks *checks, NodeId id)
{
    if (probe->probe.id == MAILBOX_PROBE_CALLS) {
        self->calls = mailbox_fields(probe)->calls.count;
    } else if (probe->probe.id == MAILBOX_PROBE_REFUSAL) {
        add(self, mailbox_fields(probe), record_payload(probe), checks, id);
        self->has_suspects = true;
    }
}

static bool
is_suspect(const CommandRefusals *self, const Entry *entry, SimTime now)
{
    return entry->state == SUSPECT && now - entry->since <= SUSPECT_TIME &&
           self->calls - entry->calls <= SUSPECT_CALLS;
}

/* A shell fails because of the child that has failed last. */
void
command_refusals_exit(CommandRefusals *self, const Effect *probe, SimTime now)
{
    const MailboxFields *fields = mailbox_fields(probe);
    uint64_t process = fields->exit.process;
    uint64_t parent = fields->exit.parent;
    int status = (int)fields->exit.status;

    for (GList *link = self->entries.head; link != NULL; link = link->next) {
        Entry *entry = link->data;

        if (entry->process == process) {
            entry->failed |= WIFEXITED(status) && status != 0;
            entry->finished = status == 0;
            entry->fatal = WIFEXITED(status) && status != 0 &&
                           is_suspect(self, entry, now);
        }
        if (entry->state != SUSPECT) {
            continue;
        }
        if (entry->finished || !is_suspect(self, entry, now)) {
            entry->state = SURVIVED;
        } else if (fields->exit.is_command != 0 ||
                   (status != 0 && entry->heir == parent)) {
            entry->state = UNDECIDED;
        } else if (status != 0 && entry->heir == process && !entry->outlived) {
            entry->heir = parent;
        }
    }
}

void
command_refusals_survive(CommandRefusals *self, SimTime time)
{
    GList *link = self->has_suspects ? self->entries.head : NULL;

    for (self->has_suspects = false; link != NULL; link = link->next) {
        Entry *entry = link->data;

        if (entry->state == SUSPECT && entry->since < time) {
            entry->state = SURVIVED;
        }
        self->has_suspects |= entry->state == SUSPECT;
    }
}

void
command_refusals_ready(CommandRefusals *self)
{
    for (GList *link = self->entries.head, *next; link != NULL; link = next) {
        next = link->next;
        if (((Entry *)link->data)->row.kind == MAILBOX_REFUSAL_CONNECTION) {
            g_free(link->data);
            g_queue_delete_link(&self->entries, link);
        }
    }
}

/* Returns true if @message has the path or the name of the call @what. */
static bool
names(const char *message, const char *what)
{
    g_autofree char *name = g_strndup(what, strcspn(what, "("));
    const char *found = strstr(message, name);

    return found != NULL && (found == message || !g_ascii_isalnum(found[-1])) &&
           !g_ascii_isalnum(found[strlen(name)]);
}

/* Returns true if @path or one of its folders is a private file below etc. A
 * private folder counts whatever it holds, since only root could look. */
static bool
is_private(const char *path)
{
    g_autofree char *part = g_strdup(path);
    struct stat facts;

    for (; strstr(part, "/etc/") != NULL; *strrchr(part, '/') = '\0') {
        if (stat(part, &facts) == 0 && (facts.st_mode & S_IROTH) == 0) {
            return true;
        }
    }
    return false;
}

/* A file that has appeared since a run missed it must change no verdict. */
static bool
is_on_host(const char *path)
{
    g_autofree char *part = g_strdup(path);

    for (; strchr(part, '/') != NULL; *strrchr(part, '/') = '\0') {
        if (pinned_names_hide(part)) {
            return is_private(path);
        }
    }
    return access(path, F_OK) == 0 || is_private(path);
}

/* Returns true if a failure with @message may follow from hiding the file @path
 * of this machine. Libraries try many public files and do without them, so such
 * a file must be named. After a restart, one outside etc may be lost data. */
static bool
needs_share(const CommandRefusals *self, const char *path, const char *message)
{
    const char *name = strrchr(path, '/');

    if (path[0] != '/' || (self->restarted && strstr(path, "/etc/") == NULL)) {
        return false;
    }
    if (names(message, path) ||
        (strchr(name, '.') && !g_ascii_isdigit(name[1]) &&
         names(message, name + 1))) {
        return is_on_host(path);
    }
    return !self->restarted && is_private(path);
}

/* Returns true if @message names the request or its error. The error is not
 * enough for a request that programs can do without, or for a missing file:
 * lost data has the same error. */
static bool
points_to(const char *message, const Entry *entry)
{
    const char *what = entry->row.what, *words = error_words[entry->error];

    switch (entry->row.kind) {
    case MAILBOX_REFUSAL_GAP:
        return names(message, strchr(what, '/') ?: what) ||
               (words != NULL &&
                g_regex_match_simple(words, message,
                                     G_REGEX_CASELESS | G_REGEX_RAW, 0));
    case MAILBOX_REFUSAL_FILE:
        return matches(linux_files, what) && names(message, what);
    default:
        return entry->row.kind == MAILBOX_REFUSAL_OPTIONAL &&
               names(message, what);
    }
}

char *
command_refusals_cause(const CommandRefusals *self, uint64_t process,
                       const char *message, SimTime now)
{
    for (GList *link = self->entries.head; link != NULL; link = link->next) {
        const Entry *entry = link->data;
        const CommandRefusal *row = &entry->row;

        if (entry->heir != (process != 0 ? process : entry->process) ||
            !is_suspect(self, entry, now)) {
            continue;
        }
        if (row->kind == HOST_FILE && needs_share(self, row->what, message)) {
            return g_strdup_printf(
                "Seedbed may be the cause: it hides %s, which %s had just "
                "asked for; add it or a copy to the key share",
                row->what, row->program);
        }
        if (points_to(message, entry)) {
            return g_strdup_printf("Seedbed may be the cause: it lacks %s, "
                                   "which %s had just asked for",
                                   row->what, row->program);
        }
    }
    return NULL;
}

/* A relative @path starts at the scenario's folder, as in the key share. */
static bool
could_be_shared(const Scenario *scenario, const char *path)
{
    g_autofree char *folder = g_path_get_dirname(scenario->path ?: "");
    g_autofree char *beside = g_build_filename(folder, path, NULL);

    if (path[0] != '/') {
        return g_file_test(beside, G_FILE_TEST_IS_REGULAR);
    }
    return is_on_host(path);
}

/* Keeps the rows of a kind together, and leaves out repetitions. */
static void
insert(CommandRefusal *rows, const CommandRefusal *row, NodeId host)
{
    unsigned at = 0, alike = 0;

    G_STATIC_ASSERT(SHOWN_MAX * (G_N_ELEMENTS(kinds) - 3) <
                    COMMAND_REFUSALS_SHOWN);
    for (; rows[at].host != 0 && rows[at].kind <= row->kind; at++) {
        alike += rows[at].kind == row->kind;
        if (alike == SHOWN_MAX || strcmp(rows[at].what, row->what) == 0) {
            return;
        }
    }
    memmove(&rows[at + 1], &rows[at],
            (COMMAND_REFUSALS_SHOWN - 1 - at) * sizeof *rows);
    rows[at] = *row;
    rows[at].host = host;
    rows[at].label = kinds[row->kind].label;
    rows[at].hint = kinds[row->kind].hint;
    rows[at].is_connection = row->kind == MAILBOX_REFUSAL_CONNECTION;
}

static bool
matters(const Entry *entry, bool passed)
{
    unsigned kind = entry->row.kind;

    if (matches(optional_files, entry->row.what)) {
        return !passed && entry->failed && entry->state != SURVIVED;
    }
    return kind != MAILBOX_REFUSAL_OPTIONAL &&
           (entry->failed ||
            (!passed && (!entry->finished || kind == MAILBOX_REFUSAL_GAP)));
}

void
command_refusals_select(const CommandRefusals *self, NodeId host,
                        const Scenario *scenario, bool passed,
                        CommandRefusal rows[COMMAND_REFUSALS_SHOWN])
{
    for (GList *link = self->entries.head; link != NULL; link = link->next) {
        const Entry *entry = link->data;

        if (matters(entry, passed) &&
            (entry->row.kind != HOST_FILE ||
             could_be_shared(scenario, entry->row.what))) {
            insert(rows, &entry->row, host);
        }
    }
}
