/* SPDX-License-Identifier: Apache-2.0 */
/* The formats are those of proc(5) and of version 2 of cgroups. */
#include "sim/linux/util/process_tree.h"

#include <glib.h>
#include <string.h>
#include <unistd.h>

#include "sim/util/real_clock.h"

/* The place of cutime among the fields that follow a process's name. */
#define CHILDREN_TIME 13

/* Returns "" if the file cannot be read. Takes @path. */
static char *
read_text(char *path)
{
    char *text = NULL;

    g_file_get_contents(path, &text, NULL, NULL);
    g_free(path);
    return text ?: g_strdup("");
}

static uint64_t
number_after(const char *text, const char *key)
{
    const char *at = strstr(text, key);

    return at != NULL ? g_ascii_strtoull(at + strlen(key), NULL, 10) : 0;
}

static uint64_t
children_cpu_ns(pid_t pid)
{
    g_autofree char *stat = read_text(g_strdup_printf("/proc/%d/stat", pid));
    const char *end = strrchr(stat, ')');
    g_auto(GStrv) fields = g_strsplit(end != NULL ? end + 2 : "", " ", 0);

    if (g_strv_length(fields) <= CHILDREN_TIME + 1) {
        return 0;
    }
    return (number_after(fields[CHILDREN_TIME], "") +
            number_after(fields[CHILDREN_TIME + 1], "")) *
           (1000000000u / (uint64_t)sysconf(_SC_CLK_TCK));
}

static char *
children_of(pid_t pid)
{
    return read_text(g_strdup_printf("/proc/%d/task/%d/children", pid, pid));
}

uint64_t
process_tree_cpu_ns(pid_t root)
{
    g_autofree char *children = children_of(root);
    uint64_t sum = real_clock_cpu(root) + children_cpu_ns(root);
    pid_t child;

    for (char *at = children;
         (child = (pid_t)g_ascii_strtoull(at, &at, 10)) > 0;) {
        sum += process_tree_cpu_ns(child);
    }
    return sum;
}

/* Returns the least of @most and the limits in the files @name of this
 * process's cgroup and those above it. @mark precedes its path. */
static uint64_t
cgroup_limit(const char *mark, const char *root, const char *name,
             uint64_t most)
{
    g_autofree char *groups = read_text(g_strdup("/proc/self/cgroup"));
    char *path = strstr(groups, mark);

    if (path == NULL) {
        return most;
    }
    path += strlen(mark);
    for (char *end = path + strcspn(path, "\n"); end != NULL;
         end = strrchr(path, '/')) {
        g_autofree char *text = NULL;

        *end = '\0';
        text = read_text(g_strconcat(root, path, name, NULL));
        most = MIN(most, number_after(text, "") ?: most);
    }
    return most;
}

uint64_t
process_tree_memory_max(void)
{
    uint64_t most =
        (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);

    most = cgroup_limit("0::", "/sys/fs/cgroup", "/memory.max", most);
    return cgroup_limit(":memory:", "/sys/fs/cgroup/memory",
                        "/memory.limit_in_bytes", most);
}

uint64_t
process_tree_memory_available(void)
{
    g_autofree char *text = read_text(g_strdup("/proc/meminfo"));

    return *text != '\0' ? number_after(text, "MemAvailable:") << 10
                         : INT64_MAX;
}

static uint64_t
bytes_of(pid_t pid, bool divided, unsigned copies)
{
    static const char *const keys[2][3] = {
        {"\nRssAnon:", "\nRssShmem:", "\nVmSwap:"},
        {"\nPss_Anon:", "\nPss_Shmem:", "\nSwapPss:"}};
    g_autofree char *status =
        read_text(g_strdup_printf("/proc/%d/status", pid));
    g_autofree char *shares =
        divided ? read_text(g_strdup_printf("/proc/%d/smaps_rollup", pid))
                : NULL;
    uint64_t sum = number_after(status, "\nVmPTE:") +
                   copies * number_after(shares ?: status, keys[divided][1]);

    for (unsigned i = 0; i < G_N_ELEMENTS(keys[0]); i++) {
        sum += number_after(shares ?: status, keys[divided][i]);
    }
    return sum << 10;
}

uint64_t
process_tree_bytes(pid_t root, bool divided, unsigned copies)
{
    g_autofree char *children = children_of(root);
    uint64_t sum = bytes_of(root, divided, copies);
    pid_t child;

    for (char *at = children;
         (child = (pid_t)g_ascii_strtoull(at, &at, 10)) > 0;) {
        sum += process_tree_bytes(child, divided, copies);
    }
    return sum;
}

uint64_t
process_tree_group_bytes(pid_t group, bool divided)
{
    g_autoptr(GDir) all = g_dir_open("/proc", 0, NULL);
    uint64_t sum = 0;

    g_assert(group > 0);
    for (const char *name; all != NULL && (name = g_dir_read_name(all));) {
        pid_t pid = (pid_t)number_after(name, "");

        sum += pid > 0 && getpgid(pid) == group ? bytes_of(pid, divided, 0) : 0;
    }
    return sum;
}
