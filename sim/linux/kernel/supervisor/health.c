/* SPDX-License-Identifier: Apache-2.0 */
/* The times are those of Docker: each interval begins when a check has ended,
 * and no check begins in a paused node. */
#include "sim/linux/kernel/supervisor/health.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/image_view.h"
#include "sim/linux/kernel/files/mapped_file.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/network/sock.h"
#include "sim/linux/kernel/supervisor/init.h"

/* A second with fewer system calls is idle. A node that does not listen must be
 * idle for longer than the usual `sleep 10` of an entry point. */
#define IDLE_CALLS         2000u
#define IDLE_SECONDS       12u
#define SETTLE_SECONDS_MAX 60u

static void ring(ThreadAlarm *alarm);
static void conclude(uint64_t status);

static ThreadAlarm due = {.ring = ring}; /* the next check, or its timeout */
static int first_id;                     /* 0: no check runs */
static SimTime counts_from, began;
static uint64_t failures;
static bool was_healthy, syncing;
static char output[4096]; /* the end of what the check has printed */
static size_t output_size;

static long
output_write(File *file, UserBytes *from, off_t offset)
{
    size_t size = MIN(from->left, sizeof output);
    size_t kept = MIN(output_size, sizeof output - size);

    (void)file, (void)offset;
    memmove(output, output + output_size - kept, kept);
    output_size = kept;
    user_take(from, output + kept, size);
    output_size += size;
    return (long)size;
}

static long
output_read(File *file, UserBytes *to, off_t offset)
{
    (void)file, (void)to, (void)offset;
    return 0;
}

static void
output_free(File *file)
{
    base_free(file);
}

static void
run_first_thread(void)
{
    static const FileKind kind = {.name = "pipe",
                                  .type = S_IFIFO,
                                  .read = output_read,
                                  .write = output_write,
                                  .free = output_free};
    Process *process = thread_current->process;

    process->folder = filesystem_home();
    for (int fd = 0; fd < 3; fd++) {
        descriptor_install(
            process, fd,
            descriptor_file(&kind, sizeof(File), fd ? O_WRONLY : O_RDONLY),
            false);
    }
    init_run_shell(settings_health());
}

static void
wait_interval(void)
{
    thread_alarm(&due, thread_after(border_now < counts_from
                                        ? settings_health_start_interval()
                                        : settings_health_interval()));
}

static void
on_synced(void *owner, long error)
{
    (void)owner, (void)error;
    if (syncing) {
        conclude(0);
    }
}

static void
tell(MailboxService news)
{
    BORDER_PROBE(MAILBOX_PROBE_SERVICE, service, NULL, 0, .news = news,
                 .value = 0);
}

/* Entry points of images do not sync what they set up, since that is long ago
 * when a real fault comes. */
static void
sync_setup(const MirrorReply *reply)
{
    mapped_file_flush_all();
    tell(MAILBOX_SERVICE_SYNCS);
    mirror_sync(NULL, 0, UINT64_MAX, false, reply);
}

static void
on_settled(void *owner, long error)
{
    (void)owner, (void)error;
    tell(MAILBOX_SERVICE_SETTLED);
}

/* Rings each second until the node has settled, also across restarts. */
static void
watch_start(ThreadAlarm *alarm)
{
    static uint64_t calls;
    static unsigned age, idle, listening; /* seconds */

    idle = border_call_count() - calls < IDLE_CALLS ? idle + 1 : 0;
    listening = sock_tcp_served() > 0 ? listening + 1 : 0;
    calls = border_call_count();
    if (++age < SETTLE_SECONDS_MAX && MAX(idle, listening) < IDLE_SECONDS &&
        (idle == 0 || listening < 2)) {
        thread_alarm(alarm, thread_after(SIM_S));
    } else if (image_view_is_on() && border_first_boot) {
        sync_setup(&(MirrorReply){on_settled, NULL});
    } else {
        on_settled(NULL, 0);
    }
}

/* @status is that of wait4(), or MAILBOX_HEALTH_LATE. */
static void
conclude(uint64_t status)
{
    health_stop();
    if (status == 0 && !was_healthy && image_view_is_on() &&
        border_first_boot) {
        was_healthy = syncing = true;
        sync_setup(&(MirrorReply){on_synced, NULL});
        return;
    }
    failures += status != 0 && began >= counts_from;
    BORDER_PROBE(MAILBOX_PROBE_HEALTH, health, output, output_size,
                 .status = status,
                 .is_last = failures == settings_health_retries());
    if (status != 0) {
        wait_interval();
    }
}

static void
ring(ThreadAlarm *alarm)
{
    Process *process;

    if (first_id != 0) {
        conclude(MAILBOX_HEALTH_LATE);
        return;
    }
    if (thread_paused || thread_holds > 0) {
        wait_interval();
        return;
    }
    process = life_begin(NULL, life_new_id());
    process->is_check = true;
    first_id = process->id;
    began = border_now;
    output_size = 0;
    thread_alarm(alarm, thread_after(settings_health_timeout()));
    thread_new(process, process->id, run_first_thread);
    thread_fork_space(life_new_space(process));
}

void
health_start(void)
{
    static ThreadAlarm start;

    assert(first_id == 0 && !due.set);
    if (start.ring == NULL && settings_settles()) {
        start.ring = watch_start;
        thread_alarm(&start, thread_after(SIM_S));
    }
    if (settings_health() != NULL) {
        counts_from = thread_after(settings_health_start_period());
        failures = 0;
        wait_interval();
    }
}

void
health_look(void)
{
    if (settings_health() == NULL) {
        if (sock_tcp_served() > 0) {
            tell(MAILBOX_SERVICE_LISTENS);
        }
    } else if (first_id == 0 && !syncing) {
        thread_alarm(&due, thread_after(1));
    }
}

void
health_stop(void)
{
    Process *process;

    first_id = 0;
    syncing = false;
    thread_alarm(&due, SIM_NEVER);
    TAILQ_FOREACH (process, &thread_processes, link) {
        if (process->is_check && process->space != NULL) {
            thread_signal(process, NULL, SIGKILL, SI_USER, 1, 0);
        }
    }
}

void
health_ended(const Process *process)
{
    assert(process->is_check);
    if (process->id == first_id) {
        conclude((uint64_t)process->status);
    }
}
