/* SPDX-License-Identifier: Apache-2.0 */
/* All real processes of a node are our children and form one process group, so
 * they can be killed and reaped together. In the future of a snapshot, they are
 * children of its parked processes instead. */
#include "sim/linux/carrier/cluster_linux_private.h"

#include <errno.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/host/control.h"
#include "sim/carriers/debugger.h"
#include "sim/disk/disk_chunk.h"
#include "sim/linux/carrier/core_file.h"
#include "sim/linux/carrier/function_table.h"
#include "sim/linux/carrier/scan_cache.h"
#include "sim/linux/util/pinned_copies.h"
#include "sim/util/build_id.h"
#include "sim/util/pinned_file.h"
#include "sim/util/pinned_names.h"

#define KERNEL   "seedbed-linux"
#define ADVICE   "; check its free memory and `ulimit -a`"
#define DIVERGED (-1) /* in place of the status of a process */

static bool lost_process;
static GList *machines;
G_LOCK_DEFINE_STATIC(machines); /* workers make machines after upgrades */

static bool machine_start(Carrier *carrier, const NodeSetup *setup,
                          GError **error);
static unsigned machine_step(Carrier *carrier, const Input *inputs,
                             unsigned count, Effects *fx, unsigned *done,
                             CarrierDeath *death);
static void machine_kill(Carrier *carrier);
static void machine_free(Carrier *carrier);

static const CarrierOps ops = {"linux",      false,        machine_start,
                               machine_step, machine_kill, machine_free};

const char *
cluster_linux_obstacle(void)
{
    if (build_id_kernel() == NULL) {
        return "found no " KERNEL ", which is built only for x86-64";
    }
    /* Valgrind knows only prctl(), where EFAULT shows that filters exist. */
    if (syscall(SYS_seccomp, SECCOMP_GET_ACTION_AVAIL, 0,
                &(uint32_t){SECCOMP_RET_TRAP}) != 0 &&
        (errno != ENOSYS ||
         prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, NULL) == 0 ||
         errno != EFAULT)) {
        return "this machine allows no seccomp filters";
    }
    return NULL;
}

static bool
store_settings(Mailbox *mailbox, const char *const *settings)
{
    size_t used = 0;

    for (; *settings != NULL; settings++) {
        size_t size = strlen(*settings) + 1;

        if (size >= sizeof mailbox->settings - used) {
            return false;
        }
        memcpy(mailbox->settings + used, *settings, size);
        used += size;
    }
    return true;
}

Carrier *
cluster_linux_new(const CarrierConfig *config, NodeId node, unsigned host_count,
                  const char *const *settings, bool traces_calls,
                  GError **error)
{
    Machine *self = g_new0(Machine, 1);
    const char *wrong = cluster_linux_obstacle();

    self->carrier = (Carrier){.ops = &ops, .node = node};
    G_LOCK(machines);
    machines = g_list_append(machines, self);
    G_UNLOCK(machines);
    self->cpu = config->cpu;
    self->debugger = config->debugger;
    self->memory = memfd_create("mailbox", MFD_CLOEXEC);
    self->mailbox = ftruncate(self->memory, sizeof(Mailbox)) != 0
                        ? MAP_FAILED
                        : mmap(NULL, sizeof(Mailbox), PROT_READ | PROT_WRITE,
                               MAP_SHARED, self->memory, 0);
    if (self->mailbox == MAP_FAILED) {
        wrong = "the machine has no memory or descriptor for its kernel" ADVICE;
    } else if (!store_settings(self->mailbox, settings)) {
        wrong = "its command, variables and texts have more than 4 MiB";
    }
    if (wrong != NULL) {
        g_set_error(error, CARRIER_ERROR, 0, "node %u: %s", node, wrong);
        machine_free(&self->carrier);
        return NULL;
    }
    self->mailbox->self = node;
    self->mailbox->host_count = host_count;
    self->mailbox->traces_calls = traces_calls;
    g_strlcpy(self->mailbox->core_of,
              debugger_attaches_to(self->debugger, &self->mailbox->tracer)
                  ?: "",
              sizeof self->mailbox->core_of);
    return &self->carrier;
}

bool
cluster_linux_is_intact(void)
{
    return !lost_process;
}

const GList *
cluster_linux_machines(void)
{
    return machines;
}

/* Returns 0 or an errno value. */
static int
spawn(Machine *self, char *kernel)
{
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    int reason;

    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, self->memory,
                                     MAILBOX_DESCRIPTOR);
    posix_spawn_file_actions_addclosefrom_np(&actions, MAILBOX_DESCRIPTOR + 1);
    reason = posix_spawn(&self->group, kernel, &actions, &attributes,
                         (char *[]){kernel, NULL}, (char *[]){NULL});
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    return reason;
}

/* If this fails, the next step names the reason. */
static bool
start_kernel(Machine *self)
{
    const char *kernel;
    int reason;

    /* A build may replace the file during the start. */
    do {
        machine_kill(&self->carrier);
        self->mailbox->request = self->mailbox->effect_count = 0;
        self->mailbox->turn = MAILBOX_TURN_CARRIER;
        self->mailbox->ended = self->reaped = 0;
        self->mailbox->carrier = getpid();
        kernel = pinned_file_intact(build_id_kernel());
        reason = spawn(self, (char *)kernel);
        self->group = reason == 0 ? self->group : 0;
    } while (kernel != pinned_file_intact(build_id_kernel()));
    self->start_error = reason;
    if (reason != 0) {
        return false;
    }
    memory_guard_offer(self->group);
    if (self->cpu >= 0) {
        cpu_set_t cores;

        CPU_ZERO(&cores);
        CPU_SET((size_t)self->cpu, &cores);
        sched_setaffinity(self->group, sizeof cores, &cores);
    }
    return true;
}

static bool
machine_start(Carrier *carrier, const NodeSetup *setup,
              G_GNUC_UNUSED GError **error)
{
    Machine *self = (Machine *)carrier;

    g_assert(setup->self == carrier->node);
    g_clear_pointer(&self->inputs, input_log_free);
    self->inputs = input_log_new();
    self->mailbox->mark_count = 0;
    (void)start_kernel(self);
    return true;
}

/* Waits while @snapshot has @state. */
static void
await_snapshot(MailboxSnapshot *snapshot, MailboxSnapshotState state)
{
    while (__atomic_load_n(&snapshot->state, __ATOMIC_ACQUIRE) == state) {
        syscall(SYS_futex, &snapshot->state, FUTEX_WAIT, state, NULL);
    }
}

static void
machine_kill(Carrier *carrier)
{
    Machine *self = (Machine *)carrier;

    if (self->group != 0) {
        kill(-self->group, SIGKILL);
        while (waitpid(-self->group, NULL, 0) > 0 || errno == EINTR) {
        }
        if (self->origin != NULL) {
            await_snapshot(self->origin, MAILBOX_SNAPSHOT_RUNS);
        }
        self->origin = NULL;
        self->group = 0;
    }
}

static void
machine_free(Carrier *carrier)
{
    Machine *self = (Machine *)carrier;

    machine_kill(carrier);
    if (self->mailbox != MAP_FAILED) {
        munmap(self->mailbox, sizeof(Mailbox));
    }
    G_LOCK(machines);
    machines = g_list_remove(machines, self);
    G_UNLOCK(machines);
    close(self->memory);
    g_clear_pointer(&self->inputs, input_log_free);
    g_free(self);
}

/* Copies the data of an input to the mailbox. Returns the kernel's address. */
static const void *
lend(Mailbox *mailbox, const void *data, size_t size)
{
    g_assert(size <= sizeof mailbox->input_bytes);
    if (size > 0) {
        memcpy(mailbox->input_bytes, data, size);
    }
    return ((Mailbox *)MAILBOX_ADDRESS)->input_bytes;
}

static void
put_input(Machine *self, const Input *input)
{
    Mailbox *mailbox = self->mailbox;
    size_t size = 0;
    Input *copy = &mailbox->input;
    Slice *bytes = input->kind == INPUT_MESSAGE  ? &copy->message.bytes
                   : input->kind == INPUT_READ   ? &copy->read.bytes
                   : input->kind == INPUT_CONFIG ? &copy->config.bytes
                   : input->kind == INPUT_LOCAL  ? &copy->local.bytes
                                                 : NULL;

    *copy = *input;
    if (bytes != NULL) {
        size = bytes->size;
        *bytes = slice_of(lend(mailbox, bytes->data, size), size);
    } else if (input->kind == INPUT_START) {
        size = input->start.file_count * sizeof(FileInfo);
        copy->start.files = lend(mailbox, input->start.files, size);
    }
    mailbox->can_rewind = input_log_add(self->inputs, mailbox, size);
    mailbox->effect_count = 0;
}

/* Returns our address of @size bytes that the kernel has at @address. Clears
 * *@ok if they are not those of an effect: a program has overwritten the
 * kernel's memory. */
static void *
ours(Mailbox *mailbox, const void *address, size_t size, bool *ok)
{
    size_t offset =
        (uintptr_t)address - MAILBOX_ADDRESS - offsetof(Mailbox, effect_bytes);

    *ok = *ok && offset < MAILBOX_BYTES_SIZE &&
          size < MAILBOX_BYTES_SIZE - offset;
    return mailbox->effect_bytes + (*ok ? offset : 0);
}

static bool
take_effect(Mailbox *mailbox, Effects *fx, Effect *effect)
{
    const Slice *parts = NULL;
    bool ok = true;

    if (effect->part_count > 0) {
        size_t size = effect->part_count * sizeof(Slice);

        parts = ours(mailbox, effect->parts, size, &ok);
        effect->parts = effects_alloc(fx, ok ? size : 0);
    }
    for (unsigned i = 0; ok && i < effect->part_count; i++) {
        effect->parts[i] = slice_of(
            ours(mailbox, parts[i].data, parts[i].size, &ok), parts[i].size);
    }
    if ((effect->kind >= EFFECT_WRITE && effect->kind <= EFFECT_REMOVE) ||
        effect->kind == EFFECT_READ) {
        effect->disk.file =
            ours(mailbox, effect->disk.file, FILE_NAME_MAX, &ok);
    }
    if (effect->kind == EFFECT_RENAME) {
        effect->disk.to = ours(mailbox, effect->disk.to, FILE_NAME_MAX, &ok);
    }
    return ok;
}

/* Returns NULL, or what is wrong with the effects. */
static const char *
take_effects(Mailbox *mailbox, Effects *fx)
{
    for (unsigned i = 0; i < MIN(mailbox->effect_count, MAILBOX_EFFECTS_MAX);
         i++) {
        Effect *effect = effects_timer(fx, 0, 0);
        const char *wrong;

        *effect = mailbox->effects[i];
        wrong = take_effect(mailbox, fx, effect)
                    ? control_effect_wrong(effect)
                    : "a program has overwritten its memory";
        if (wrong != NULL) {
            return wrong;
        }
    }
    return NULL;
}

bool
cluster_linux_reap(Machine *self, int *status)
{
    if (self->origin != NULL) {
        *status = self->origin->surprise;
        return *status == 0;
    }
    while (waitpid(-self->group, status, WNOHANG) > 0) {
        if (*status != 0) {
            return false;
        }
        self->reaped++;
    }
    return true;
}

void
cluster_linux_wake(uint32_t *word, uint32_t value)
{
    __atomic_store_n(word, value, __ATOMIC_RELEASE);
    syscall(SYS_futex, word, FUTEX_WAKE, 1);
}

/* Kills the node and returns false if it uses too much real memory. */
static bool
fits_machine(Machine *self)
{
    self->overuse =
        memory_guard_check(&self->guard, self->group, self->mailbox->memory);
    if (self->overuse != NULL) {
        kill(-self->group, SIGKILL);
    }
    return self->overuse == NULL;
}

bool
cluster_linux_await(Machine *self, uint32_t *word, uint32_t value, int *status)
{
    const struct timespec period = {0, MEMORY_GUARD_PERIOD_US * 1000};

    while (__atomic_load_n(word, __ATOMIC_ACQUIRE) == value) {
        if (syscall(SYS_futex, word, FUTEX_WAIT, value, &period) != 0 &&
            errno == ETIMEDOUT &&
            (!cluster_linux_reap(self, status) ||
             (word == &self->mailbox->turn && !fits_machine(self)))) {
            return false;
        }
    }
    return true;
}

/* The kernel itself notices a program that is stuck. So the turn comes back,
 * unless a process is killed. */
static bool
take_turns(Machine *self, int *status)
{
    uint32_t *turn = &self->mailbox->turn;

    cluster_linux_wake(turn, MAILBOX_TURN_KERNEL);
    return cluster_linux_await(self, turn, MAILBOX_TURN_KERNEL, status) &&
           fits_machine(self) &&
           (self->reaped >= self->mailbox->ended ||
            cluster_linux_reap(self, status));
}

/* Replaces the node's future with a new one of the same snapshot. Like
 * machine_kill(), it relies on the snapshot's owner to notice its loss. */
static void
fork_again(Machine *self)
{
    MailboxSnapshot *origin = self->origin;

    machine_kill(&self->carrier);
    cluster_linux_wake(&origin->state, MAILBOX_SNAPSHOT_ASKED);
    await_snapshot(origin, MAILBOX_SNAPSHOT_ASKED);
    self->origin = origin;
    self->group = origin->group;
}

/* Goes back to the node's latest snapshot or to its boot, and returns the
 * number of inputs that it needs. Returns 0 and keeps the old kernel if they
 * are lost. */
static uint64_t
rewind_kernel(Machine *self)
{
    bool forks = self->origin != NULL && !self->mailbox->snapshots_spoiled;
    uint64_t count = input_log_rewind(self->inputs, forks);

    if (count > 0 && forks) {
        fork_again(self);
        return count;
    }
    return count > 0 && !start_kernel(self) ? 0 : count;
}

static void
look(Machine *self, uint32_t request, const char *core_folder)
{
    MailboxView *view = &self->mailbox->view;
    const MailboxLoan *loan = &self->mailbox->loan;
    pid_t pid = view->real_process ?: self->group;

    if (request == MAILBOX_REQUEST_PLACE) {
        core_file_name_place(pid, view);
    } else if (request == MAILBOX_REQUEST_CALLER) {
        core_file_name_caller(pid, view);
    } else if (request == MAILBOX_REQUEST_CORE && core_folder != NULL) {
        if (debugger_attaches_to(self->debugger, &(pid_t){0}) != NULL) {
            debugger_look(self->debugger, pid, core_file_list_symbols);
        } else {
            core_file_write(pid, view, core_folder);
        }
    } else if (request == MAILBOX_REQUEST_SCAN) {
        scan_cache_answer(self->mailbox->scan.real_process ?: self->group,
                          &self->mailbox->scan);
    } else if (request == MAILBOX_REQUEST_ENTRIES) {
        function_table_answer(self->mailbox->entries.real_process
                                  ?: self->group,
                              &self->mailbox->entries);
    } else if (request == MAILBOX_REQUEST_LEND) {
        g_autofree char *path = g_strdup_printf(
            "/proc/%d/fd/%d", loan->real_process, loan->descriptor);

        disk_chunk_offer(path, loan->real_inode, loan->offset, loan->number);
    } else if (request == MAILBOX_REQUEST_RECALL) {
        disk_chunk_recall(loan->real_inode, loan->offset);
    } else if (request == MAILBOX_REQUEST_NAME) {
        MailboxName *name = &self->mailbox->name;

        name->path[sizeof name->path - 1] = '\0';
        name->exists = pinned_names_add(name->path, name->exists != 0);
    } else if (request == MAILBOX_REQUEST_COPY) {
        MailboxName *name = &self->mailbox->name;
        g_autofree char *path = g_strndup(name->path, sizeof name->path);
        g_autofree char *copy =
            pinned_copies_make(name->kind % MOUNT_COPY_KINDS, path);

        if (copy == NULL) {
            pinned_file_use(path);
        }
        g_strlcpy(name->path, copy ?: "", sizeof name->path);
    }
}

/* Takes turns until the step has ended. If @core_folder is not NULL, a core
 * file goes there. Returns false like take_turns(). */
static bool
serve(Machine *self, const char *core_folder, int *status)
{
    Mailbox *mailbox = self->mailbox;
    uint64_t left = 0; /* inputs to repeat after the current one */

    for (;;) {
        uint32_t request;

        mailbox->wants_core = core_folder != NULL && left == 0;
        if (self->group == 0 || !take_turns(self, status)) {
            return false;
        }
        request = mailbox->request;
        mailbox->request = 0;
        if (request == 0 && left == 0) {
            return true;
        }
        if (request == MAILBOX_REQUEST_REWIND) {
            left = rewind_kernel(self);
        } else if (request != 0) {
            look(self, request, core_folder);
            core_folder = request == MAILBOX_REQUEST_CORE ? NULL : core_folder;
            continue;
        }
        if (left > 0) {
            left--;
            if (!input_log_read(self->inputs, mailbox)) {
                *status = DIVERGED;
                return false;
            }
            mailbox->effect_count = 0;
        }
    }
}

/* Takes @text. */
static void
give_up(Effects *fx, MailboxDefeat kind, char *text)
{
    char *kept;

    effects_reset(fx);
    kept = memcpy(effects_alloc(fx, strlen(text) + 1), text, strlen(text) + 1);
    effects_probe(fx, MAILBOX_PROBE_DEFEAT, (uint64_t[]){kind, 0}, 2,
                  slice_text(kept));
    effects_halt(fx, kept);
    g_free(text);
}

static unsigned
machine_step(Carrier *carrier, const Input *inputs, unsigned count, Effects *fx,
             unsigned *done, G_GNUC_UNUSED CarrierDeath *death)
{
    Machine *self = (Machine *)carrier;
    const char *wrong;
    int status = 0;
    bool served;

    g_assert(count >= 1 && (self->group != 0 || self->start_error != 0));
    effects_reset(fx);
    disk_chunk_drop_offers();
    self->mailbox->disk_full = carrier->disk_full;
    self->mailbox->lists_points = carrier->lists_points;
    g_strlcpy(self->mailbox->points, carrier->points ?: "",
              MAILBOX_POINTS_SIZE);
    g_strlcpy(self->mailbox->hosts, carrier->hosts ?: "",
              sizeof self->mailbox->hosts);
    put_input(self, inputs);
    served =
        serve(self, debugger_core_folder(self->debugger, carrier->node, inputs),
              &status);
    if (!served) {
        __atomic_store_n(&lost_process, true, __ATOMIC_RELAXED);
    }
    if (!served && status == DIVERGED) {
        give_up(fx, MAILBOX_DEFEAT_DIVERGED,
                g_strdup("it made other calls when it was rewound to count a "
                         "long computation"));
    } else if (!served && self->overuse != NULL) {
        give_up(fx, MAILBOX_DEFEAT_LIMIT, g_strdup(self->overuse));
    } else if (!served && self->start_error != 0) {
        give_up(fx, MAILBOX_DEFEAT_LIMIT,
                g_strdup_printf("the machine cannot start " KERNEL
                                ": %s" ADVICE,
                                g_strerror(self->start_error)));
    } else if (!served) {
        give_up(fx, MAILBOX_DEFEAT_LIMIT,
                g_strdup_printf(
                    "the real machine has ended its process: %s" ADVICE,
                    WIFSIGNALED(status) ? g_strsignal(WTERMSIG(status))
                                        : g_strerror(WEXITSTATUS(status))));
    } else if ((wrong = take_effects(self->mailbox, fx)) != NULL) {
        give_up(fx, MAILBOX_DEFEAT_BUG,
                g_strdup_printf("the kernel is confused: %s", wrong));
    }
    *done = 1;
    return 1;
}
