/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the CPU time of a built-in program under three loads. The node and
 * its clients take turns on one core. So the node always finds all requests
 * waiting, as at its highest rate, although the clients are slower. */
#include "sim/cmd/calibration.h"

#include <gio/gio.h>
#include <sched.h>
#include <sys/prctl.h>
#include <time.h>

#include "sim/util/build_id.h"
#include "sim/util/scratch.h"
#include "sim/util/statistics.h"

#define ROUNDS 3u

typedef struct Load {
    unsigned clients, users, size, count; /* each user makes `count` writes */
} Load;

static const Load loads[] = {
    {32, 1, 100, 600}, {32, 1, 8192, 150}, {4, 16, 100, 500}};

static const char script[] =
    "local value, tasks = ('x'):rep(config.size), {}\n"
    "local module = require(config.module)\n"
    "local writes = {\n"
    "  kv = function(key) module.put(key, value) end,\n"
    "  broker = function() module.publish('news', value) end,\n"
    "  services = function(key)\n"
    "    module.config.update{path = key, value = value}\n"
    "  end}\n"
    "sleep('500 ms')\n"
    "for user = 1, config.users do\n"
    "  local key = ('k%d_%d'):format(config.id or me.id, user)\n"
    "  tasks[user] = spawn(function()\n"
    "    if config.module == 'services' then\n"
    "      module.config.define{path = key, value = '', updatable = true}\n"
    "    end\n"
    "    for _ = 1, config.count do writes[config.module](key) end\n"
    "  end)\n"
    "end\n";

static const char *
module_of(const char *program)
{
    return g_str_equal(program, "broker")     ? "broker"
           : g_str_equal(program, "platform") ? "services"
                                              : "kv";
}

/* A batch process does not take the core from the one that wakes it. */
static void
share_core(void *core)
{
    cpu_set_t set = {};

    CPU_SET((size_t)GPOINTER_TO_INT(core), &set);
    (void)sched_setaffinity(0, sizeof set, &set);
    (void)sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){});
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
}

/* Starts @program with the blank-separated @words. */
static GSubprocess *
start(GSubprocessLauncher *launcher, const char *program, const char *words,
      GError **error)
{
    g_autofree char *quoted = g_shell_quote(program);
    g_autofree char *line = g_strconcat(quoted, " ", words, NULL);
    g_auto(GStrv) all = NULL;

    (void)g_shell_parse_argv(line, NULL, &all, NULL);
    return g_subprocess_launcher_spawnv(launcher, (const char *const *)all,
                                        error);
}

/* Returns a port of loopback that was free just now, or 0. */
static unsigned
free_port(GError **error)
{
    g_autoptr(GSocketListener) listener = g_socket_listener_new();
    g_autoptr(GSocketAddress) any =
        g_inet_socket_address_new_from_string("127.0.0.1", 0);
    g_autoptr(GSocketAddress) bound = NULL;

    return g_socket_listener_add_address(listener, any, G_SOCKET_TYPE_STREAM,
                                         G_SOCKET_PROTOCOL_TCP, NULL, &bound,
                                         error)
               ? g_inet_socket_address_get_port(G_INET_SOCKET_ADDRESS(bound))
               : 0;
}

static bool
write_file(const char *folder, const char *name, const char *text,
           GError **error)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    return g_file_set_contents(path, text, -1, error);
}

static bool
run_clients(GSubprocessLauncher *launcher, const char *program,
            const Load *load, unsigned port, GError **error)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", error);
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func(g_object_unref);
    bool good = self != NULL;

    for (unsigned id = 1; good && id <= load->clients; id++) {
        g_autofree char *words = g_strdup_printf(
            "script load.lua --connect tcp:127.0.0.1:%u --duration 10min "
            "--config id=%u --config module=%s --config users=%u "
            "--config size=%u --config count=%u",
            port, id, module_of(program), load->users, load->size, load->count);
        GSubprocess *client = start(launcher, self, words, error);

        if ((good = client != NULL)) {
            g_ptr_array_add(all, client);
        }
    }
    for (unsigned i = 0; good && i < all->len; i++) {
        good = g_subprocess_wait_check(all->pdata[i], NULL, error);
    }
    return good;
}

/* Sets *@time to the CPU time of a write, in a new node. */
static bool
measure(const char *program, const Load *load, const char *folder, double *time,
        GError **error)
{
    unsigned port = free_port(error);
    g_autofree char *config = g_strdup_printf(
        "self = 1\nprogram = %s\ndata = data\nfounding = auto\n"
        "founding_wait = 0 s\nbusy_poll = 0\n"
        "listen.clients = tcp:127.0.0.1:%u\n%s",
        program, port,
        g_str_equal(program, "broker") ? "config.durable = yes\n" : "");
    g_autofree char *data = g_build_filename(folder, "data", NULL);
    g_autofree char *log = g_build_filename(folder, "log", NULL);
    g_autoptr(GSubprocessLauncher) launcher =
        g_subprocess_launcher_new(G_SUBPROCESS_FLAGS_STDOUT_SILENCE);
    g_autoptr(GSubprocess) node = NULL;
    g_autofree char *said = NULL;
    struct timespec used = {};
    clockid_t clock;
    bool good;

    g_subprocess_launcher_set_cwd(launcher, folder);
    g_subprocess_launcher_set_stderr_file_path(launcher, log);
    g_subprocess_launcher_set_child_setup(
        launcher, share_core, GINT_TO_POINTER(sched_getcpu()), NULL);
    if (port == 0 || !write_file(folder, "node.conf", config, error) ||
        !(node = start(launcher, build_id_node_binary(), "--config node.conf",
                       error))) {
        return false;
    }
    good = run_clients(launcher, program, load, port, error);
    if (clock_getcpuclockid(
            (pid_t)strtol(g_subprocess_get_identifier(node) ?: "-1", NULL, 10),
            &clock) == 0) {
        (void)clock_gettime(clock, &used);
    }
    g_subprocess_force_exit(node);
    (void)g_subprocess_wait(node, NULL, NULL);
    scratch_free(g_steal_pointer(&data));
    if (!good && g_file_get_contents(log, &said, NULL, NULL)) {
        g_prefix_error(error,
                       "the live load fails (%.*s): ", (int)strcspn(said, "\n"),
                       said);
    }
    *time = (1e9 * (double)used.tv_sec + (double)used.tv_nsec) /
            (load->clients * load->users * load->count);
    return good;
}

bool
calibration_live_measure(Calibration *self, const char *program,
                         const char *folder, GError **error)
{
    g_autofree char *path = g_build_filename(folder, "load.yaml", NULL);
    g_autofree char *scenario = g_strdup_printf(
        "duration: 10 min\nend_when: [clients]\n"
        "nodes: {count: 1, program: %s, config: {%s}}\n"
        "disk: {sync: 2 us, write: 0, jitter: 0}\n"
        "expect: {linearizable: false}\n"
        "clients: [{script_file: load.lua}]\n",
        program, g_str_equal(program, "broker") ? "durable: yes" : "");
    bool good = write_file(folder, "load.yaml", scenario, error) &&
                write_file(folder, "load.lua", script, error);

    self->run.scenario = g_intern_string(path);
    self->fits_call = true;
    for (const Load *load = loads; good && load < loads + G_N_ELEMENTS(loads);
         load++) {
        CalibrationLoad *one = &self->loads[self->count++];
        double times[ROUNDS] = {};

        for (unsigned i = 0; good && i < ROUNDS; i++) {
            good = measure(program, load, folder, &times[i], error);
        }
        statistics_sort(times, ROUNDS);
        one->live_ns = times[ROUNDS / 2];
        one->sets = g_new0(char *, 3);
        one->sets[0] = g_strdup_printf(
            "clients.0.config={module: %s, users: %u, size: %u, count: %u}",
            module_of(program), load->users, load->size, load->count / 10);
        one->sets[1] = g_strdup_printf("clients.0.count=%u", load->clients);
    }
    return good;
}
