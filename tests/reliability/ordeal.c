/* SPDX-License-Identifier: Apache-2.0 */
/* The names of the tests, and the correct clients that run beside them. */
#include "tests/reliability/ordeal.h"

#include <errno.h>
#include <poll.h>

#include "tests/reliability/sandbox.h"

const Trial trial_table[] = {
    {"fuzz", ordeal_fuzz},
    {"churn", ordeal_churn},
    {"half-open", ordeal_half_open},
    {"deaf", ordeal_deaf},
    {"full-disk", ordeal_full_disk},
    {"full-cluster", ordeal_full_cluster},
    {"kill-broker", ordeal_kill_broker},
    {"kill-cluster", ordeal_kill_cluster},
    {"kill-kv", ordeal_kill_kv},
    {"kill-platform", ordeal_kill_platform},
    {"recover-broker", ordeal_recover_broker},
    {"recover-cluster", ordeal_recover_cluster},
    {"recover-kv", ordeal_recover_kv},
    {NULL, NULL},
};

unsigned
ordeal_setting(const char *name, unsigned usual)
{
    const char *text = g_getenv(name);
    guint64 value = usual;

    DEMAND(text == NULL ||
               g_ascii_string_to_unsigned(text, 10, 1, UINT_MAX, &value, NULL),
           "%s is '%s', expected a number from 1 on", name, text);
    return (unsigned)value;
}

void
ordeal_mount(const char *folder, unsigned megabytes)
{
    if (!sandbox_mount(folder, megabytes)) {
        printf("skipped: cannot mount a tmpfs in a namespace: %s\n",
               g_strerror(errno));
        exit(ORDEAL_SKIPPED);
    }
}

/* The sanitizer reserves terabytes of addresses. */
bool
ordeal_is_sanitized(const Site *site)
{
    return site_usage(site).addresses > 1e11;
}

void
ordeal_tell_sanitizer(const char *option)
{
    g_autofree char *options =
        g_strconcat(g_getenv("ASAN_OPTIONS") ?: "", ":", option, NULL);

    g_setenv("ASAN_OPTIONS", options, true);
}

static bool
is_done(void *context)
{
    (void)context;
    return true;
}

OrdealWitness
ordeal_start(Site *site)
{
    OrdealWitness witness = {.rate = site->full ? 10000 : 1000};

    site_start(site);
    witness.pairs[0] = pair_start("a.b.c.d.memory", 256);
    witness.pairs[1] = pair_start("a.b.c.d.disk", 256);
    ordeal_during(&witness, is_done, NULL);
    return witness;
}

void
ordeal_set_timeout(Site *site, unsigned seconds)
{
    static const char key[] = "config.connection_timeout";
    unsigned before = site_logged("read broker.conf again");
    g_autofree char *old = NULL, *text = NULL;

    DEMAND(g_file_get_contents("broker.conf", &old, NULL, NULL),
           "cannot read broker.conf");
    if (strstr(old, key) != NULL) {
        *strstr(old, key) = '\0';
    }
    text = g_strdup_printf("%s%s = %u s\n", old, key, seconds);
    DEMAND(g_file_set_contents("broker.conf", text, -1, NULL),
           "cannot write broker.conf");
    kill(site->broker.pid, SIGHUP);
    DEMAND_SOON(site_logged("read broker.conf again") > before);
}

static bool
has_answered(const Pair *pair)
{
    struct pollfd answer = {fileno(pair->receiver.answers), POLLIN, 0};

    return poll(&answer, 1, 0) > 0;
}

/* The latency of each message is measured only in a short series. */
void
ordeal_during(OrdealWitness *witness, bool (*work)(void *context),
              void *context)
{
    Pair *pairs = witness->pairs;
    unsigned series = witness->rate / 4; /* messages */

    for (bool done = false; !done;) {
        pair_begin(&pairs[0], series, witness->rate);
        pair_begin(&pairs[1], series, witness->rate);
        do {
            done = work(context);
        } while (!done &&
                 !(has_answered(&pairs[0]) && has_answered(&pairs[1])));
        for (unsigned i = 0; i < 2; i++) {
            witness->count += pair_wait(&pairs[i], series);
            witness->worst_ms =
                MAX(witness->worst_ms,
                    actor_value(&pairs[i].receiver, "max") / 1000);
        }
    }
}

void
ordeal_finish(Site *site, OrdealWitness *witness)
{
    pair_finish(&witness->pairs[0]);
    pair_finish(&witness->pairs[1]);
    printf("  correct clients: %" PRIu64 " messages, each once and in order\n",
           witness->count);
    site_figure(site, "their worst latency", witness->worst_ms, '<', 1000,
                "ms");
}
