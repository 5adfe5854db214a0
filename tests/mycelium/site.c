/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the broker, and observes it through HTTP and /proc. */
#include "tests/mycelium/site.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

static const char usual_settings[] = "max_connections = 1000\n"
                                     "connection_timeout_ms = 5000\n"
                                     "[[topics]]\n"
                                     "name = \"market_data\"\n"
                                     "routing = \"Fanout\"\n"
                                     "buffer_size = 100000\n"
                                     "max_message_size = 65536\n"
                                     "[[topics]]\n"
                                     "name = \"signals\"\n"
                                     "routing = \"Fanout\"\n"
                                     "buffer_size = 50000\n"
                                     "max_message_size = 32768\n"
                                     "[[topics]]\n"
                                     "name = \"execution\"\n"
                                     "routing = \"Queue\"\n"
                                     "durable = false\n"
                                     "buffer_size = 25000\n"
                                     "max_message_size = 16384\n"
                                     "[performance]\n"
                                     "worker_threads = 8\n"
                                     "channel_capacity = 100000\n"
                                     "batch_size = 1000\n"
                                     "flush_interval_ms = 1\n";

void
site_configure(const char *more)
{
    FILE *file = fopen("broker.toml", "we");

    DEMAND(file != NULL, "cannot create broker.toml");
    fprintf(file, "[server]\nsocket_path = \"%s\"\n", SOCKET_PATH);
    if (more != NULL) {
        fprintf(file, "%s%s", usual_settings, more);
    }
    DEMAND(fclose(file) == 0, "cannot write broker.toml");
}

static bool
is_running(const Site *site)
{
    return waitpid(site->broker.pid, NULL, WNOHANG) == 0;
}

void
site_use_node(Site *site, const char *more)
{
    g_autofree char *text =
        g_strconcat("self = 1\nprogram = broker\ndata = data\n"
                    "listen.clients = " SERVERS "\n",
                    more, NULL);

    DEMAND(g_file_set_contents("broker.conf", text, -1, NULL),
           "cannot write broker.conf");
    site->command = "seedbed-node --config broker.conf";
}

Actor
site_spawn(const char *command)
{
    int log =
        open("broker.log", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    Actor daemon = actor_spawn(command, log);

    close(log);
    return daemon;
}

void
site_start(Site *site)
{
    uint64_t start = demand_now_ns();

    site->broker =
        site_spawn(site->command ?: "mycelium-broker --config broker.toml");
    DEMAND_SOON(site_healthy() || !is_running(site));
    DEMAND(is_running(site), "the broker did not start");
    /* A later start may have to read stored logs. */
    if (site->command == NULL && site->starts++ == 0) {
        site_figure(site, "broker ready", demand_ms_since(start), '<', 500,
                    "ms");
    } else if (site->command == NULL) {
        site_speed(site, "broker ready again", demand_ms_since(start), "ms");
    }
    site->idle_descriptors = site_usage(site).descriptors;
}

void
site_stop(Site *site)
{
    kill(site->broker.pid, SIGTERM);
    actor_finish(&site->broker);
}

void
site_finish(Site *site)
{
    if (site->broker.pid != 0) {
        SiteUsage usage;

        DEMAND_SOON(site_metric("clients", NULL) == 0);
        DEMAND(site_healthy(), "the broker is not healthy");
        DEMAND_SOON((usage = site_usage(site)).descriptors <=
                    site->idle_descriptors);
        printf("  broker: %.1f MB (peak %.1f), %.2f s of CPU, %u descriptors\n",
               usage.memory / 1e6, usage.peak_memory / 1e6, usage.cpu_s,
               usage.descriptors);
        site_stop(site);
    }
    DEMAND(access(SOCKET_PATH, F_OK) != 0, "the broker has left its socket");
    DEMAND(waitpid(-1, NULL, WNOHANG) < 0, "the test has left a process");
}

static char *
contents(const char *path)
{
    char *text;

    DEMAND(g_file_get_contents(path, &text, NULL, NULL), "cannot read %s",
           path);
    return text;
}

static double
status_bytes(GPid pid, const char *key)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/status", pid);
    g_autofree char *text = contents(path);
    const char *line = strstr(text, key);

    DEMAND(line != NULL, "%s has no %s", path, key);
    return g_ascii_strtod(line + strlen(key), NULL) * 1024;
}

SiteUsage
site_usage(const Site *site)
{
    GPid pid = site->broker.pid;
    g_autofree char *path = g_strdup_printf("/proc/%d/fd", pid);
    g_autoptr(GDir) folder = g_dir_open(path, 0, NULL);
    SiteUsage usage = {.memory = status_bytes(pid, "VmRSS:"),
                       .peak_memory = status_bytes(pid, "VmHWM:"),
                       .addresses = status_bytes(pid, "VmSize:")};
    struct timespec cpu;
    clockid_t clock;

    DEMAND(folder != NULL, "cannot read %s", path);
    for (const char *name; (name = g_dir_read_name(folder)) != NULL;) {
        g_autofree char *link = g_build_filename(path, name, NULL);
        g_autofree char *file = g_file_read_link(link, NULL) ?: g_strdup("");

        usage.descriptors += (strstr(file, "data/broker-") == NULL &&
                              strstr(file, "data/spill-") == NULL) ||
                             g_str_has_suffix(file, " (deleted)");
    }
    DEMAND(clock_getcpuclockid(pid, &clock) == 0 &&
               clock_gettime(clock, &cpu) == 0,
           "cannot read the broker's CPU time");
    usage.cpu_s = (double)cpu.tv_sec + (double)cpu.tv_nsec / 1e9;
    return usage;
}

unsigned
site_logged(const char *text)
{
    g_autofree char *log = contents("broker.log");
    unsigned count = 0;

    for (const char *at = log; (at = strstr(at, text)) != NULL; at++) {
        count++;
    }
    return count;
}

char *
site_get_from(const char *socket_path, const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct timeval patience = {.tv_sec = PATIENCE_MS / 1000};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    g_autoptr(GString) answer = g_string_new(NULL);
    const char *body;

    g_strlcpy(address.sun_path, socket_path, sizeof address.sun_path);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    if (connect(fd, (struct sockaddr *)&address, sizeof address) == 0) {
        char part[16384];
        ssize_t size;

        dprintf(fd, "GET %s HTTP/1.1\r\nHost: broker\r\n\r\n", path);
        while ((size = read(fd, part, sizeof part)) > 0) {
            g_string_append_len(answer, part, size);
        }
    }
    close(fd);
    body = strstr(answer->str, "\r\n\r\n");
    return body != NULL && g_str_has_prefix(answer->str, "HTTP/1.1 200 ")
               ? g_strdup(body + 4)
               : NULL;
}

char *
site_get(const char *path)
{
    return site_get_from(SOCKET_PATH, path);
}

bool
site_healthy(void)
{
    g_autofree char *body = site_get("/health");

    return body != NULL;
}

uint64_t
site_metric(const char *name, const char *value)
{
    g_autofree char *page = site_get("/metrics");
    g_autofree char *family = g_strconcat("seedbed_broker_", name, NULL);
    g_autofree char *label =
        value != NULL ? g_strdup_printf("=\"%s\"", value) : g_strdup("");
    uint64_t sum = 0;
    bool found = false;

    DEMAND(page != NULL, "GET /metrics has failed");
    for (char *rest = page, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (g_str_has_prefix(line, family) &&
            strcspn(line, "{ ") == strlen(family) &&
            strstr(line, label) != NULL) {
            sum += g_ascii_strtoull(strrchr(line, ' '), NULL, 10);
            found = true;
        }
    }
    DEMAND(found, "/metrics has no %s%s", family, label);
    return sum;
}

void
site_figure(Site *site, const char *what, double value, char relation,
            double limit, const char *unit)
{
    bool met = relation == '<' ? value < limit : value > limit;

    if (site->full) {
        printf("  %-28s %11.*f %-5s  required %c %-8.0f %s\n", what,
               value < 1000 ? 1 : 0, value, unit, relation, limit,
               met ? "met" : "NOT MET");
        site->unmet += !met;
    }
}

void
site_speed(const Site *site, const char *what, double value, const char *unit)
{
    if (site->full) {
        printf("  %-28s %11.*f %s\n", what, value < 1000 ? 1 : 0, value, unit);
    }
}
