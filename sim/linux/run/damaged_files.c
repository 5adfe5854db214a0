/* SPDX-License-Identifier: Apache-2.0 */
/* After a power loss, each word that is printed is looked up among the damaged
 * paths and their tails: "/a/b/c", "a/b/c", "b/c" and "c". */
#include "sim/linux/run/damaged_files.h"

#include <string.h>

#include "sim/linux/verdicts/commands_companion.h"

#define SEPARATORS " \t\"'`()[]{}<>,;:=\\"
#define ERRORS                                                                 \
    "(?i)err|fail|fatal|panic|exception|corrupt|invalid|bad "                  \
    "|cannot|can't|could ?n|unable|no such|missing|not "                       \
    "found|unexpected|truncated"
/* So many last lines of a failed host count as errors, whatever their words. */
#define LAST_LINES 8u

typedef struct Damage {
    NodeId host;
    const char *path;
    const ExplanationFault *fault; /* NULL: there is no damage */
} Damage;

typedef struct Mention {
    Damage damage;
    SimTime at;
    char line[160];
} Mention;

typedef struct Host {
    GHashTable *tails;  /* to their latest Damage */
    Mention error, any; /* the latest ones */
    uint64_t lines_after_any;
} Host;

struct DamagedFiles {
    const Explanation *explanation;
    GRegex *errors; /* NULL until a file is damaged */
    Host hosts[];   /* by id; host 0 has the tails of all */
};

static void
add_damage(DamagedFiles *self, Damage damage)
{
    self->errors = self->errors ?: g_regex_new(ERRORS, G_REGEX_RAW, 0, NULL);
    for (char *tail = (char *)damage.path; *tail != '\0'; tail++) {
        if (tail == damage.path || tail[-1] == '/') {
            g_hash_table_insert(self->hosts[damage.host].tails, tail,
                                g_memdup2(&damage, sizeof damage));
            g_hash_table_insert(self->hosts[0].tails, tail,
                                g_memdup2(&damage, sizeof damage));
        }
    }
}

/* A number, or a word such as "log", only names a file if the text says so. */
static bool
is_name(const char *line, const char *word, size_t size)
{
    bool number = strspn(word, "0123456789") >= size;

    return (!number && (strspn(word, "abcdefghijklmnopqrstuvwxyz") < size ||
                        word[size] == ':')) ||
           (word > line && strchr("\"'`", word[-1]) && word[size] != ' ') ||
           (word - line >= 5 && g_str_has_prefix(word - 5, "file "));
}

/* A client may print the error of a server. But a node has its own files, often
 * with the same names as other nodes. */
static const Damage *
find(const DamagedFiles *self, NodeId id, const char *line)
{
    bool client = id > self->explanation->scenario->node_count;
    size_t size;

    for (const char *at = line; *(at += strspn(at, SEPARATORS)); at += size) {
        g_autofree char *word = g_strndup(at, size = strcspn(at, SEPARATORS));
        const char *tail = word;
        const Damage *damage;

        for (size_t end = size; end > 0 && word[end - 1] == '.'; end--) {
            word[end - 1] = '\0';
        }
        while (g_str_has_prefix(tail, "./") || g_str_has_prefix(tail, "../")) {
            tail = strchr(tail, '/') + 1;
        }
        damage = g_hash_table_lookup(self->hosts[id].tails, tail);
        if (damage == NULL && client) {
            damage = g_hash_table_lookup(self->hosts[0].tails, tail);
        }
        if (damage != NULL && is_name(line, at, strlen(word))) {
            return damage;
        }
    }
    return NULL;
}

static void
read_line(DamagedFiles *self, NodeId id, SimTime at, Slice bytes)
{
    g_autofree char *line = commands_companion_clean(bytes);
    const Damage *damage = find(self, id, line);
    Host *host = &self->hosts[id];

    host->lines_after_any++;
    if (damage != NULL) {
        host->lines_after_any = 0;
        host->any = (Mention){*damage, .at = at};
        commands_companion_copy(host->any.line, sizeof host->any.line, bytes);
        if (g_regex_match(self->errors, line, 0, NULL)) {
            host->error = host->any;
        }
    }
}

void
damaged_files_observe(DamagedFiles *self, const Record *record)
{
    const Effect *probe;
    unsigned at = 0;

    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        for (unsigned k = 0; fact->kind == FACT_LOST && k < fact->file_count;
             k++) {
            const char *path = g_string_chunk_insert_len(
                self->explanation->texts, (const char *)fact->files[k].data,
                (gssize)fact->files[k].size);

            add_damage(self, (Damage){fact->node, path,
                                      explanation_last_fault(self->explanation,
                                                             fact->node,
                                                             FAULT_CRASH)});
        }
    }
    while (self->errors != NULL && record->input != NULL &&
           (probe = record_next_probe(record, PROBE_BIT(PRINTED), &at))) {
        read_line(self, event_cell(record->event), event_at(record->event),
                  record_payload(probe));
    }
}

void
damaged_files_explain(DamagedFiles *self, NodeId failed,
                      ExplanationText *result)
{
    g_assert(failed <= self->explanation->host_count);
    for (NodeId i = 0; i <= self->explanation->host_count; i++) {
        NodeId id = i ?: failed;
        const Host *host = &self->hosts[id];
        const Mention *found = host->error.damage.fault == NULL &&
                                       id == failed &&
                                       host->lines_after_any < LAST_LINES
                                   ? &host->any
                                   : &host->error;

        if (found->damage.fault != NULL) {
            explanation_add(
                result, found->damage.fault,
                "%s: %s lost un-synced changes in %s; at %.3f s, %s printed: "
                "%s",
                explanation_host(self->explanation, found->damage.host),
                found->damage.path, found->damage.fault->text,
                (double)found->at / 1e9,
                explanation_host(self->explanation, id), found->line);
        }
    }
}

DamagedFiles *
damaged_files_new(const Explanation *explanation)
{
    DamagedFiles *self =
        g_malloc0(sizeof *self + (explanation->host_count + 1) * sizeof(Host));

    self->explanation = explanation;
    for (NodeId id = 0; id <= explanation->host_count; id++) {
        self->hosts[id].tails =
            g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    }
    return self;
}

void
damaged_files_free(DamagedFiles *self)
{
    for (NodeId id = 0; id <= self->explanation->host_count; id++) {
        g_hash_table_unref(self->hosts[id].tails);
    }
    g_clear_pointer(&self->errors, g_regex_unref);
    g_free(self);
}
