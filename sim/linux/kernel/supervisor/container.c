/* SPDX-License-Identifier: Apache-2.0 */
/* The next execve() derives the capabilities from the user and the bounding
 * set. */
#include "sim/linux/kernel/supervisor/container.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/ipc.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/machine_facts.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/lookup.h"
#include "sim/linux/kernel/files/procfs.h"
#include "sim/linux/kernel/network/network.h"

static const char *
next_word(const char *text)
{
    const char *blank = strchr(text, ' ');

    assert(blank != NULL);
    return blank + 1;
}

void
container_renew(void)
{
    if (settings_namespaces()) {
        network_renew();
        ipc_renew();
        if (settings_exec() == NULL) { /* taps know the tests by their ids */
            life_renew_ids();
        }
        machine_facts_start();
        filesystem_write_names();
    }
}

void
container_enter(void)
{
    Process *process = thread_current->process;

    for (const char *at = NULL; (at = settings_limit(at)) != NULL;) {
        uint64_t resource = base_number(at);

        assert(resource < RLIM_NLIMITS);
        procfs_init.limits[resource] = process->limits[resource] =
            (struct rlimit){base_number(next_word(at)),
                            base_number(next_word(next_word(at)))};
    }
    thread_current->credentials.bounding &= settings_capabilities();
    thread_current->credentials.no_new_privileges =
        settings_no_new_privileges();
}

/* @line is NAME=VALUE, and the name has @length bytes. */
static bool
set_sysctl(const char *line, size_t length)
{
    const char *value = line + length + 1;
    UserBytes from = user_bytes((void *)value, strlen(value));
    char path[PATH_MAX];
    const ProcfsRow *row;
    Lookup found;

    base_format(path, sizeof path, "/proc/sys/%.*s", (int)length, line);
    for (char *dot; (dot = strchr(path, '.')) != NULL;) {
        *dot = '/';
    }
    if (lookup_walk(inode_root, path, 0, &found) != 0 || found.inode == NULL ||
        !S_ISREG(found.inode->mode) || (row = found.inode->row) == NULL) {
        return false;
    }
    if (row->write == NULL && row->value == NULL && !row->inert) {
        return row->text != NULL && strcmp(row->text, value) == 0;
    }
    return procfs_write(found.inode, &from) > 0;
}

void
container_set_sysctls(void)
{
    for (const char *at = NULL; (at = settings_sysctl(at)) != NULL;) {
        size_t length = (size_t)(strchr(at, '=') - at);

        if (!set_sysctl(at, length)) {
            BORDER_PROBE(MAILBOX_PROBE_SERVICE, service, at, length,
                         .news = MAILBOX_SERVICE_SYSCTL);
        }
    }
}

const char *
container_enter_hook(const char *hook)
{
    Credentials *self = &thread_current->credentials;
    unsigned user = (unsigned)base_number(hook),
             group = (unsigned)base_number(next_word(hook));

    if (*hook != ' ') {
        self->group_count = user == self->user.real ? self->group_count : 0;
        self->user = (Ids){user, user, user, user};
        self->group = (Ids){group, group, group, group};
        self->permitted = self->effective = user == 0 ? CAPABILITIES_ALL : 0;
    }
    return next_word(next_word(hook));
}
