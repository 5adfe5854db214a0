/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the old configuration with the new one, key by key. */
#include "nodes/live/live_reload.h"

#include <string.h>
#include <sys/stat.h>

#include "nodes/host/programs.h"
#include "nodes/live/util/live_log.h"
#include "nodes/live/identity/live_membership.h"

/* A larger file could keep the node from its heartbeats. */
#define READ_AT_ONCE_MAX 8192

struct LiveReload {
    const NodeProgram *program;
    LivePeers *peers;
    LiveConfig *now;   /* borrows everything that it points to */
    LiveConfig *fresh; /* the file as it was read last, or NULL */
    uv_work_t work;
    LiveConfig base, *read; /* `now` for the thread; its result, or `error` */
    GError *error;
    bool reading, outdated; /* the thread runs; the file has changed since */
    void (*done)(void *user);
    void *user;
    /* These are valid from begin to end. */
    uint64_t changed; /* settings */
    GString *kept;    /* names of others that differ, a blank before each */
    bool differs;     /* config.* */
    bool told;        /* the program has reported which of them it changed */
    bool postponed;   /* the program reports in a later step */
};

/* Other programs need not expect make() in a second thread. */
static bool
is_built_in(const NodeProgram *program)
{
    unsigned i = 0;

    while (programs_builtin(i) != NULL && programs_builtin(i) != program) {
        i++;
    }
    return programs_builtin(i) != NULL;
}

static LiveConfig *read_again(const LiveReload *reload, GError **error);
static void take(LiveReload *reload, const LiveConfig *fresh);
static void compare_peers(LiveReload *reload, const LiveConfig *fresh);
static bool same_addresses(const LiveAddress *a, unsigned a_count,
                           const LiveAddress *b, unsigned b_count);
static bool listens_as_peer(const LiveConfig *config);

static void
load(uv_work_t *work)
{
    LiveReload *reload = work->data;

    live_config_free(reload->read);
    g_clear_error(&reload->error);
    reload->read = read_again(reload, &reload->error);
}

static void
on_loaded(uv_work_t *work, int status)
{
    LiveReload *reload = work->data;

    g_assert(status == 0 && reload->reading);
    reload->reading = false;
    if (reload->outdated) {
        live_reload_read(reload, work->loop, reload->done, reload->user);
    } else {
        reload->done(reload->user);
    }
}

void
live_reload_read(LiveReload *reload, uv_loop_t *loop, void (*done)(void *user),
                 void *user)
{
    struct stat file;

    reload->outdated = reload->reading;
    if (reload->reading) {
        return;
    }
    reload->base = *reload->now;
    reload->work.data = reload;
    reload->done = done;
    reload->user = user;
    reload->reading = is_built_in(reload->program) &&
                      stat(reload->now->path, &file) == 0 &&
                      file.st_size > READ_AT_ONCE_MAX;
    if (reload->reading) {
        uv_queue_work(loop, &reload->work, load, on_loaded);
    } else {
        load(&reload->work);
        done(user);
    }
}

bool
live_reload_begin(LiveReload *reload, bool may_grow, Input *input)
{
    LiveConfig *fresh = g_steal_pointer(&reload->read);
    GString *text;

    if (fresh == NULL) {
        live_log_error("kept all settings: %s", reload->error->message);
        return false;
    }
    g_string_truncate(reload->kept, 0);
    reload->changed =
        may_grow ? live_peers_take_lines(reload->peers, fresh) : 0;
    take(reload, fresh);
    live_config_free(reload->fresh);
    reload->fresh = fresh;
    text = reload->now->program_config;
    *input = (Input){.kind = INPUT_CONFIG,
                     .config = {slice_of(text->str, text->len)}};
    return true;
}

/* Returns NULL if the file cannot be read or has a mistake, if it does not fit
 * the data folder, or if the program refuses its settings. */
static LiveConfig *
read_again(const LiveReload *reload, GError **error)
{
    const LiveConfig *now = &reload->base;
    LiveConfig *fresh = now->load(now->path, error);
    char text[256] = "";
    LiveMembership wanted;
    NodeSetup setup;
    void *node;

    if (fresh == NULL) {
        return NULL;
    }
    if (!live_membership_of(fresh, &wanted, error) ||
        !live_config_fits_rules(fresh, now->permits, error) ||
        !live_config_fits_tls(now, fresh, error)) {
        live_config_free(fresh);
        return NULL;
    }
    setup = (NodeSetup){.self = now->self,
                        .node_count = now->node_count,
                        .config = fresh->program_config->str,
                        .founders = live_config_founders(now)};
    node = reload->program->make(&setup, text, sizeof text);
    if (node == NULL) {
        g_autofree char *refusal =
            live_config_refusal(fresh, programs_refusal(text, sizeof text));

        g_set_error_literal(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, refusal);
        live_config_free(fresh);
        return NULL;
    }
    reload->program->free(node);
    return fresh;
}

static void
take(LiveReload *reload, const LiveConfig *fresh)
{
    LiveConfig *now = reload->now;
    const struct {
        const char *name;
        bool differs;
    } fixed[] = {
        {"self", now->self != fresh->self},
        {"program", strcmp(now->program, fresh->program) != 0},
        {"data", strcmp(now->data, fresh->data) != 0},
        {"listen.peers",
         !(listens_as_peer(now) && listens_as_peer(fresh)) &&
             !same_addresses(now->listen_peers, now->listen_peer_count,
                             fresh->listen_peers, fresh->listen_peer_count)},
        {"listen.clients",
         !same_addresses(now->listen_clients, now->listen_client_count,
                         fresh->listen_clients, fresh->listen_client_count)},
        {"listen.http",
         !same_addresses(now->listen_http, now->listen_http_count,
                         fresh->listen_http, fresh->listen_http_count)},
        {"founding_wait", now->founding_wait != fresh->founding_wait},
        {"io_threads", now->io_threads != fresh->io_threads},
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(fixed); i++) {
        if (fixed[i].differs) {
            g_string_append_printf(reload->kept, " %s", fixed[i].name);
        }
    }
    compare_peers(reload, fresh);
    reload->changed += live_access_changes(&now->access, &fresh->access);
    now->access = fresh->access;
    reload->changed +=
        memcmp(&now->absent, &fresh->absent, sizeof(NodeSet)) != 0;
    reload->changed += now->send_buffer != fresh->send_buffer;
    reload->changed += now->datagram_buffer != fresh->datagram_buffer;
    reload->changed += now->stop_timeout != fresh->stop_timeout;
    reload->changed += now->log_probes != fresh->log_probes;
    reload->changed += now->founds_on_command != fresh->founds_on_command;
    now->founds_on_command = fresh->founds_on_command;
    reload->changed += now->trusts_peers != fresh->trusts_peers;
    now->trusts_peers = fresh->trusts_peers;
    reload->changed += now->busy_poll != fresh->busy_poll;
    now->busy_poll = fresh->busy_poll;
    now->absent = fresh->absent;
    now->send_buffer = fresh->send_buffer;
    now->datagram_buffer = fresh->datagram_buffer;
    now->stop_timeout = fresh->stop_timeout;
    reload->changed += now->log_json != fresh->log_json;
    now->log_json = fresh->log_json;
    live_log_format(now->log_json);
    now->log_probes = fresh->log_probes;
    reload->told = reload->postponed = false;
    reload->differs =
        !g_string_equal(now->program_config, fresh->program_config);
    now->program_config = fresh->program_config;
}

static void
compare_peers(LiveReload *reload, const LiveConfig *fresh)
{
    const LiveConfig *now = reload->now;
    unsigned count = reload->peers->line_count;

    for (NodeId id = 1; id <= MAX(count, fresh->node_count); id++) {
        if (id > count || id > fresh->node_count ||
            strcmp(now->peers[id].text, fresh->peers[id].text) != 0) {
            g_string_append_printf(reload->kept, " peer.%u", id);
        }
    }
}

static bool
same_addresses(const LiveAddress *a, unsigned a_count, const LiveAddress *b,
               unsigned b_count)
{
    for (unsigned i = 0; i < MIN(a_count, b_count); i++) {
        if (strcmp(a[i].text, b[i].text) != 0) {
            return false;
        }
    }
    return a_count == b_count;
}

/* Returns true if the node listens at its own `peer` address: then a message
 * must name that key. */
static bool
listens_as_peer(const LiveConfig *config)
{
    return same_addresses(config->listen_peers, config->listen_peer_count,
                          &config->peers[config->self], 1);
}

void
live_reload_note(LiveReload *reload, const Effect *probe)
{
    Slice names = probe->part_count > 0 ? probe->parts[0] : slice_of("", 0);
    g_autofree char *text = g_strndup((const char *)names.data, names.size);
    g_auto(GStrv) list = g_strsplit(text, " ", -1);

    if (probe->probe.count == 0) {
        reload->postponed = true;
        return;
    }
    reload->told = true;
    reload->changed += probe->probe.values[0];
    for (unsigned i = 0; list[i] != NULL && probe->probe.values[1] > 0; i++) {
        g_string_append_printf(reload->kept, " config.%s", list[i]);
    }
    if (reload->postponed) {
        live_reload_end(reload);
        reload->postponed = false;
    }
}

void
live_reload_end(LiveReload *reload)
{
    g_autofree char *changed =
        reload->changed > 0
            ? g_strdup_printf("%" G_GUINT64_FORMAT " setting%s changed",
                              reload->changed, reload->changed == 1 ? "" : "s")
            : g_strdup("no setting changed");

    if (reload->postponed && !reload->told) {
        return;
    }
    live_log("read %s again: %s%s%s%s", reload->now->path, changed,
             reload->differs && !reload->told
                 ? "; the program does not report which config.* it changed"
                 : "",
             reload->kept->len > 0 ? "; these keep their value until a restart:"
                                   : "",
             reload->kept->str);
}

LiveReload *
live_reload_new(LivePeers *peers, const NodeProgram *program)
{
    LiveReload *reload = g_new0(LiveReload, 1);

    reload->program = program;
    reload->peers = peers;
    reload->now = peers->config;
    reload->kept = g_string_new(NULL);
    return reload;
}

void
live_reload_free(LiveReload *reload)
{
    live_config_free(reload->read);
    g_clear_error(&reload->error);
    live_config_free(reload->fresh);
    g_string_free(reload->kept, TRUE);
    g_free(reload);
}
