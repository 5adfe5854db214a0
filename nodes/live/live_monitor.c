/* SPDX-License-Identifier: Apache-2.0 */
/* Only SYNCs are measured as they happen; all else is read when needed. */
#include "config.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "nodes/live/live_private.h"
#include "nodes/live/util/live_log.h"

#define SYNC_PATIENCE (10 * SIM_S)
#define WATCH_MS      1000u

void
live_monitor_begin_sync(LiveMonitor *monitor)
{
    SimTime now = live_now();

    g_array_append_val(monitor->waiting, now);
}

/* Returns how long the oldest unanswered SYNC has waited, or 0. */
static SimTime
sync_wait(const LiveMonitor *monitor)
{
    return monitor->waiting->len == 0
               ? 0
               : live_now() - g_array_index(monitor->waiting, SimTime, 0);
}

void
live_monitor_end_sync(LiveMonitor *monitor, int error)
{
    SimTime time = sync_wait(monitor);

    g_assert(monitor->waiting->len > 0);
    g_array_remove_index(monitor->waiting, 0);
    monitor->syncs.counts[prometheus_bucket(time)]++;
    monitor->syncs.sum_us += time / SIM_US;
    monitor->failed_syncs += error != 0;
}

/* ---- health and metrics ---- */

/* A service that was linked with an older library only states its role. */
static const char *
trouble(Monitor *shown)
{
    const LiveMonitor *monitor = (LiveMonitor *)shown;
    const Live *live = monitor->live;

    if (sync_wait(monitor) >= SYNC_PATIENCE) {
        return "the disk has not finished a sync for 10 s";
    }
    if (live->stopping || !live->ready) {
        return live->stopping ? "the node is stopping" : "the node is starting";
    }
    if (shown->raft != NULL) {
        return shown->raft_trouble(shown->raft, live_now());
    }
    if (live->leader.missing ||
        (live->config->label[0] != '\0' && !live->traits.states_ready &&
         live->leader.told == 0)) {
        return "the node hears no leader";
    }
    return NULL;
}

/* Logs a trouble that lasts, and its end. Other lines of the log say that the
 * node starts, stops or knows no leader. */
static void
on_watch(uv_timer_t *timer)
{
    LiveMonitor *monitor = timer->data;
    const Live *live = monitor->live;
    const char *reason =
        live->halted ? monitor->logged : trouble(&monitor->shown);
    bool said = (!live->ready || live->stopping || live->leader.missing) &&
                sync_wait(monitor) < SYNC_PATIENCE;

    if (reason == monitor->seen && reason != monitor->logged && !said) {
        monitor->logged = reason;
        if (reason != NULL) {
            live_log_warning("unhealthy: %s", reason);
        } else {
            live_log("healthy again");
        }
    }
    monitor->seen = reason;
}

static void
put(Prometheus *page, const char *name, NodeId peer, uint64_t value,
    const char *help)
{
    if (peer != 0) {
        prometheus_label_number(page, "peer", peer);
    }
    prometheus_value(page, name, value, help);
    prometheus_scope(page, "");
}

static void
write_role(Prometheus *page, const LiveLeader *leader)
{
    static const char *const roles[] = {"follower", "pre_candidate",
                                        "candidate", "leader"};

    for (unsigned i = 0; i < G_N_ELEMENTS(roles); i++) {
        prometheus_label(page, "role", roles[i]);
        put(page, "seedbed_raft_role", 0, leader->role == i, "1 for its role.");
    }
    put(page, "seedbed_raft_term", 0, leader->term, "The current term.");
    put(page, "seedbed_raft_leader", 0, leader->missing ? 0 : leader->told,
        "The node that leads, or 0 if this node knows none.");
    put(page, "seedbed_raft_elections_total", 0, leader->elections,
        "Elections in which this node was a candidate.");
    put(page, "seedbed_raft_leader_changes_total", 0, leader->changes,
        "Terms whose leader this node has learnt.");
}

/* Adds nothing if @path cannot be read. It does not ask for the times of files,
 * because Linux would then update them at the next write. */
static void
write_space(Prometheus *page, const char *path)
{
    DIR *folder = opendir(path);
    struct statvfs system;
    struct statx file;
    uint64_t blocks = 0;

    if (folder == NULL) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        if (strcmp(entry->d_name, "..") != 0 &&
            statx(dirfd(folder), entry->d_name, AT_SYMLINK_NOFOLLOW,
                  STATX_BLOCKS, &file) == 0) {
            blocks += file.stx_blocks;
        }
    }
    put(page, "seedbed_disk_used_bytes", 0, blocks * 512,
        "Space that the files in the data folder take.");
    if (fstatvfs(dirfd(folder), &system) == 0) {
        put(page, "seedbed_disk_free_bytes", 0,
            system.f_bavail * system.f_frsize,
            "Available space of the data folder's file system.");
        put(page, "seedbed_disk_size_bytes", 0,
            system.f_blocks * system.f_frsize,
            "Size of the data folder's file system.");
    }
    closedir(folder);
}

static void
write_metrics(Monitor *shown, Prometheus *page, bool healthy)
{
    const LiveMonitor *monitor = (LiveMonitor *)shown;
    const Live *live = monitor->live;
    size_t resident = 0;

    uv_resident_set_memory(&resident);
    prometheus_scope(page, "");
    put(page, "process_resident_memory_bytes", 0, resident,
        "Memory of the process.");
    put(page, "process_start_time_seconds", 0, monitor->started,
        "Unix time at which the node was started.");
    put(page, "seedbed_node_healthy", 0, healthy, "1 if /health gives 200.");
    if (live->leader.missing || live->leader.told != 0) {
        write_role(page, &live->leader);
    }
    if (shown->raft != NULL) {
        shown->raft_write(shown->raft, live_now(), put, page);
    }
    prometheus_histogram(page, "seedbed_disk_sync_duration_seconds",
                         &monitor->syncs,
                         "Time from asking for a sync to its end.");
    put(page, "seedbed_disk_sync_wait_seconds", 0, sync_wait(monitor),
        "Age of the oldest unfinished sync, or 0.");
    put(page, "seedbed_disk_sync_failures_total", 0, monitor->failed_syncs,
        "Syncs that failed, or followed a failed write.");
    write_space(page, live->config->data);
}

/* ---- the server ---- */

static void
answer(WebConnection *connection, unsigned status, const char *line)
{
    g_autofree char *body = g_strconcat(line, "\n", NULL);

    web_answer(connection, status,
               status == 405 ? PROMETHEUS_TYPE "Allow: GET, HEAD\r\n"
                             : PROMETHEUS_TYPE,
               slice_text(body));
}

static void
on_request(void *context, G_GNUC_UNUSED void *client, WebConnection *connection,
           const WebRequest *request)
{
    LiveMonitor *monitor = context;
    const char *reason = trouble(&monitor->shown);
    Permits *permits = &monitor->live->permits.shown;
    PermitRequest metrics = permit_metrics(web_link(connection));

    if (request->parser.method != HTTP_GET &&
        request->parser.method != HTTP_HEAD) {
        answer(connection, 405, "expected GET /metrics or GET /health");
    } else if (strcmp(request->path, "/health") == 0) {
        answer(connection, reason != NULL ? 503 : 200, reason ?: "ok");
    } else if (strcmp(request->path, "/metrics") != 0) {
        answer(connection, 404, "expected /metrics or /health");
    } else if (!permit_check(permits, &metrics)) {
        answer(connection, 403, permit_refusal(permits));
    } else {
        Prometheus *page = prometheus_new();
        g_autofree char *text = NULL;

        write_metrics(&monitor->shown, page, reason == NULL);
        text = prometheus_finish(page);
        web_answer(connection, 200, PROMETHEUS_TYPE, slice_text(text));
    }
}

static void
on_closed(G_GNUC_UNUSED void *client)
{
}

bool
live_monitor_step(LiveMonitor *monitor, const Input *input, Effects *fx)
{
    LinkId link = input->kind == INPUT_MESSAGE ? input->message.link
                  : input->kind == INPUT_LINK  ? input->link.link
                  : input->kind == INPUT_ROOM  ? input->room.link
                                               : 0;
    bool own = input->kind == INPUT_TIMER
                   ? input->timer.id >= LIVE_MONITOR_TIMER
                   : link_channel(link) == CHANNEL_HTTP;

    if (own) {
        web_server_step(monitor->server, input, fx);
    }
    return own;
}

void
live_monitor_open(LiveMonitor *monitor, Live *live)
{
    static const WebHandler handler = {.request = on_request,
                                       .closed = on_closed};
    static const WebLimits limits = {.connections = 64,
                                     .body = 4096,
                                     .request_time = 10 * SIM_S,
                                     .idle_time = 120 * SIM_S,
                                     .held = 1 << 20};

    monitor->shown.trouble = trouble;
    monitor->shown.write = write_metrics;
    monitor->live = live;
    monitor->started = live_clock_ns(CLOCK_REALTIME);
    monitor->waiting = g_array_new(false, false, sizeof(SimTime));
    uv_timer_init(&live->loop, &monitor->watch);
    monitor->watch.data = monitor;
    uv_timer_start(&monitor->watch, on_watch, WATCH_MS, WATCH_MS);
    if (live->config->listen_http_count > 0 && !live->traits.serves_http) {
        monitor->server =
            web_server_new(&handler, monitor, &limits, LIVE_MONITOR_TIMER);
    }
}

void
live_monitor_close(LiveMonitor *monitor)
{
    g_clear_pointer(&monitor->server, web_server_free);
    g_array_unref(monitor->waiting);
}
