/* SPDX-License-Identifier: Apache-2.0 */
/* A table has the keys whose names do not explain them. The words of the others
 * are made from their names. */
#include "sim/sweep/pictures/sweep_key_words.h"

#include <string.h>

/* The keys are without the numbers of list items. */
static const struct {
    const char *key, *words;
} known[] = {
    {"duration", "length of the run"},
    {"nodes.count", "number of nodes"},
    {"nodes.config", "settings of the nodes"},
    {"nodes.config.heartbeat", "heartbeat interval"},
    {"nodes.config.cpus", "CPUs of a node"},
    {"nodes.config.gpus", "GPUs of a node"},
    {"nodes.clock.offset", "clock offset"},
    {"nodes.clock.drift", "clock drift"},
    {"nodes.inbox", "size of the inbox (messages)"},
    {"nodes.memory", "memory limit of a node"},
    {"network.floor", "least delay of the network"},
    {"network.links", "network links"},
    {"network.stream.retry", "retransmission time-out"},
    {"network.stream.reset", "time until a stream is reset"},
    {"disk.write", "time of a disk write"},
    {"disk.sync", "time of a disk sync"},
    {"disk.read", "time of a disk read"},
    {"disk.rate", "disk throughput"},
    {"clients.count", "number of clients"},
    {"clients.rate", "request rate of each client"},
    {"clients.think", "think time of the clients"},
    {"clients.outstanding", "open requests of each client"},
    {"clients.keys", "number of keys"},
    {"clients.zipf", "skew of the keys (Zipf exponent)"},
    {"clients.mix", "mix of operations"},
    {"clients.config", "settings of the clients"},
    {"clients.config.retry", "retry time of the clients"},
    {"faults.start", "start of the faults"},
    {"faults.stop", "end of the faults"},
    {"faults.overlap", "most faults at a time"},
    {"faults.nemesis", "kinds of faults"},
    {"faults.timed", "timed faults"},
    {"faults.random", "random faults"},
    {"faults.item.at", "time of the fault"},
    {"faults.item.for", "length of the fault"},
    {"faults.item.every", "time between faults"},
    {"faults.item.nodes", "nodes that the fault hits"},
    {"faults.item.netem", "links during the fault"},
};

/* The words for other keys: the rest of the key, and then @after. The first row
 * that fits counts. */
static const struct {
    const char *prefix, *after;
} parts[] = {{"nodes.config.", ""},
             {"nodes.", ""},
             {"clients.config.", " of the clients"},
             {"clients.", " of the clients"},
             {"faults.item.", " of the fault"},
             {"", ""}};

static char *without_numbers(const char *key, guint64 *item);
static char *words_of(const char *plain);

char *
sweep_key_words(const char *key)
{
    guint64 item = 0;
    g_autofree char *plain = without_numbers(key, &item);
    /* The pieces are "", the name of a group of clients, and the rest. */
    g_auto(GStrv) named = g_regex_split_simple(
        "^clients\\.(?!config\\.|mix\\.)([a-zA-Z][^.]*)\\.", key, G_REGEX_RAW,
        0);
    g_autofree char *words = NULL;

    if (g_strv_length(named) == 3) {
        g_autofree char *rest = g_strconcat("clients.", named[2], NULL);

        words = words_of(rest);
        return g_strdup_printf("%s (group %s)", words, named[1]);
    }
    words = words_of(plain);
    return item == 0 ? g_steal_pointer(&words)
                     : g_strdup_printf(
                           "%s (%s %" G_GUINT64_FORMAT ")", words,
                           g_str_has_prefix(key, "clients.") ? "group" : "item",
                           item);
}

/* Returns @key without the number of a list item, and sets *@item to that
 * number. Both lists of faults become "faults.item". */
static char *
without_numbers(const char *key, guint64 *item)
{
    g_auto(GStrv) names = g_strsplit(key, ".", -1);
    GString *plain = g_string_new(NULL);

    for (unsigned i = 0; names[i] != NULL; i++) {
        if (i == 0 || !g_ascii_string_to_unsigned(names[i], 10, 0, G_MAXUINT,
                                                  item, NULL)) {
            g_string_append_printf(plain, "%s%s", i > 0 ? "." : "", names[i]);
        } else if (i == 2 && names[3] != NULL &&
                   strcmp(names[0], "faults") == 0) {
            g_string_assign(plain, "faults.item");
        }
    }
    return g_string_free(plain, FALSE);
}

static char *
words_of(const char *plain)
{
    g_auto(GStrv) names = NULL;
    GString *words;
    unsigned part = 0;

    for (unsigned i = 0; i < G_N_ELEMENTS(known); i++) {
        if (strcmp(plain, known[i].key) == 0) {
            return g_strdup(known[i].words);
        }
    }
    while (!g_str_has_prefix(plain, parts[part].prefix)) {
        part++;
    }
    names = g_strsplit_set(plain + strlen(parts[part].prefix), "._", -1);
    words = g_string_new(NULL);
    for (unsigned i = 0; names[i] != NULL; i++) {
        if (strcmp(names[i], "max") == 0) {
            g_string_prepend(words, "maximum ");
        } else {
            g_string_append_printf(words, "%s ",
                                   strcmp(names[i], "timeout") == 0 ? "time-out"
                                                                    : names[i]);
        }
    }
    g_string_truncate(words, words->len - MIN(words->len, 1));
    return g_string_free(g_string_append(words, parts[part].after), FALSE);
}

void
sweep_key_words_replace(GString *text, const char *key)
{
    g_autofree char *words = sweep_key_words(key);
    g_autofree char *from = g_strdup_printf(" %s=", key);
    g_autofree char *to = g_strdup_printf(" %s = ", words);

    g_string_prepend_c(text, ' ');
    g_string_replace(text, from, to, 1);
    g_string_erase(text, 0, 1);
}
