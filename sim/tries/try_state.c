/* SPDX-License-Identifier: Apache-2.0 */
/* A retry takes another number from a sequence, and other random numbers. So
 * values cannot be compared between two runs. What can be compared is how many
 * rows each run has added and removed. */
#include "sim/tries/try_state.h"

#include <string.h>

#include "nodes/hash.h"
#include "sim/engine/exchange_log.h"
#include "sim/stores/stores.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

#define ROWS_SHOWN   20u
#define DOUBT_MAX    40
#define MESSAGES_MAX 2000u /* of a table; further ones are only counted */
/* Applications often write such tables on a best-effort basis. */
#define INCIDENTAL                                                             \
    "(?i)(?<![a-z])(log|login|event|audit|histor(y|ie)|feed|action|activit(y|" \
    "ie)|notice|"                                                              \
    "notification|cache|session|metric|stat|statistic|trace|span|analytic)s?(" \
    "?![a-z])"

/* How a table has changed since the state before. */
typedef struct Change {
    int64_t gain;
    unsigned size; /* rows that were added or removed; an update is both */
    bool repeats;  /* it has added the same row twice */
    JsonArray *rows;
} Change;

static JsonNode *
table_of(JsonNode *state, const char *name)
{
    return json_read_member(json_read_member(state, "tables"), name);
}

static void
add_message(JsonObject *tables, const char *name, const Exchange *exchange)
{
    g_autofree char *row =
        g_strconcat(exchange->content, " -> ", exchange->answer_content, NULL);
    JsonObject *table;
    int64_t count;

    if (!json_object_has_member(tables, name)) {
        json_object_set_member(
            tables, name,
            json_read_parse("{\"messages\": 1, \"count\": 0, \"rows\": []}"));
    }
    table = json_object_get_object_member(tables, name);
    count = json_object_get_int_member(table, "count");
    json_object_set_int_member(table, "count", count + 1);
    json_object_set_int_member(table, "posts",
                               g_str_has_prefix(exchange->protocol, "http"));
    if (count < MESSAGES_MAX) {
        json_array_add_string_element(
            json_object_get_array_member(table, "rows"), row);
    }
}

/* A service that passes a request on is judged by what comes of that. */
JsonNode *
try_state_read(World *world, const Scenario *scenario)
{
    JsonNode *state = stores_read(world, scenario);
    JsonObject *tables =
        json_node_get_object(json_read_member(state, "tables"));
    const GPtrArray *all = world_requests_all(world);
    g_autoptr(GHashTable) keys = g_hash_table_new(NULL, NULL);
    g_autofree bool *passed_on = g_new0(bool, all->len + 1);

    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *parent = ((Exchange *)all->pdata[i])->parent;

        passed_on[parent != NULL ? parent->number : all->len] = true;
    }
    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        if (one->publishes && one->caller <= scenario->node_count &&
            !passed_on[i] && !one->fault_before &&
            (one->end == EXCHANGE_SENT ||
             (one->end == EXCHANGE_ANSWERED && one->status <= READER_LATER)) &&
            (one->once == 0 ||
             g_hash_table_add(
                 keys, GSIZE_TO_POINTER(hash_pair(one->once, one->hash))))) {
            g_autofree char *name =
                g_strconcat(exchange_log_host(scenario, one->service), " ",
                            one->name, NULL);

            add_message(tables, name, one);
        }
    }
    return state;
}

static int
by_text(gconstpointer one, gconstpointer other, G_GNUC_UNUSED gpointer unused)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

/* Takes @texts, and returns them. */
static char **
sorted(char **texts)
{
    g_qsort_with_data(texts, (int)g_strv_length(texts), sizeof *texts, by_text,
                      NULL);
    return texts;
}

static bool
has_rows(JsonNode *table)
{
    return table == NULL || json_read_member(table, "rows") != NULL;
}

/* The caller owns Change.rows. */
static Change
change_of(JsonNode *before, JsonNode *after)
{
    g_auto(GStrv) old = sorted(json_read_texts(before, "rows"));
    g_auto(GStrv) new = sorted(json_read_texts(after, "rows"));
    Change change = {json_read_number(after, "count") -
                         json_read_number(before, "count"),
                     .rows = json_array_new()};
    bool listed = has_rows(before) && has_rows(after);

    for (char **a = old, **b = new; listed && (*a != NULL || *b != NULL);) {
        int order = *a == NULL ? 1 : *b == NULL ? -1 : strcmp(*a, *b);

        if (order != 0 && change.size++ < ROWS_SHOWN) {
            g_autofree char *row =
                g_strconcat(order < 0 ? "- " : "+ ", order < 0 ? *a : *b, NULL);

            json_array_add_string_element(change.rows, row);
        }
        change.repeats |= order > 0 && b != new &&strcmp(*b, b[-1]) == 0;
        a += order <= 0;
        b += order >= 0;
    }
    if (!listed || json_read_number(after, "messages")) {
        change.size = (unsigned)ABS(change.gain);
    }
    return change;
}

bool
try_state_differs(JsonNode *one, JsonNode *other, const char *table)
{
    Change change = change_of(table_of(one, table), table_of(other, table));

    json_array_unref(change.rows);
    return change.size != 0;
}

/* Returns NULL if the table is of no interest. An application may note a
 * failure in a table that it does not touch otherwise. */
static const char *
verdict_of(const Change *wanted, const Change *got, bool failed)
{
    if (wanted->gain > 0 && got->gain > wanted->gain) {
        return "doubled";
    }
    if (got->gain == wanted->gain && got->size >= wanted->size) {
        return failed && wanted->size > 0 ? "done" : NULL;
    }
    if (failed) {
        return wanted->size == 0 ? NULL : got->size == 0 ? "undone" : "other";
    }
    return got->size < wanted->size ||
                   (wanted->gain >= 0 && got->gain < wanted->gain)
               ? "lost"
               : "other";
}

/* Returns 0 to DOUBT_MAX: how unlikely it is that anybody minds the difference.
 * Queues may deliver twice, and a POST that gets the same answer twice may only
 * read. */
static int
doubt_of(const TryStates *states, const char *name, JsonNode *table,
         const Change *wanted, const Change *got)
{
    const char *last = strrchr(name, '.') ?: strrchr(name, ' ');

    if (g_regex_match_simple(INCIDENTAL, name, 0, 0) ||
        (last != NULL && reader_is_among(last + 1, states->routine))) {
        return DOUBT_MAX;
    }
    if (json_read_number(table, "messages") && got->gain > wanted->gain) {
        return got->repeats || !json_read_number(table, "posts") ? DOUBT_MAX
                                                                 : 0;
    }
    return wanted->gain == 0 && got->gain == 0 ? 15 : 0;
}

static void
add_table(JsonArray *details, const TryStates *states, const char *name,
          bool failed)
{
    JsonNode *before = table_of(states->before, name);
    JsonNode *without = table_of(states->without, name);
    JsonNode *with = table_of(states->with, name);
    Change wanted = change_of(before, without), got = change_of(before, with);
    const char *verdict = verdict_of(&wanted, &got, failed);
    g_autoptr(JsonObject) one = json_object_new();

    json_object_set_array_member(one, "without_rows", wanted.rows);
    json_object_set_array_member(one, "with_rows", got.rows);
    if (verdict != NULL) {
        json_object_set_string_member(one, "table", name);
        json_object_set_string_member(one, "verdict", verdict);
        json_object_set_int_member(
            one, "messages", json_read_number(without ?: with, "messages"));
        json_object_set_int_member(one, "doubt",
                                   doubt_of(states, name, with, &wanted, &got));
        json_object_set_int_member(one, "before",
                                   json_read_number(before, "count"));
        json_object_set_int_member(one, "without",
                                   json_read_number(without, "count"));
        json_object_set_int_member(one, "with",
                                   json_read_number(with, "count"));
        json_array_add_object_element(details, g_steal_pointer(&one));
    }
}

static JsonNode *
compare_tables(const TryStates *states, bool failed)
{
    JsonNode *all[] = {states->before, states->without, states->with};
    g_autoptr(JsonArray) details = json_array_new();
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_auto(GStrv) names = NULL;

    for (unsigned i = 0; i < G_N_ELEMENTS(all); i++) {
        g_auto(GStrv) some = json_read_texts(all[i], "tables");

        for (char **name = some; *name != NULL; name++) {
            g_strv_builder_add(builder, *name);
        }
    }
    names = sorted(g_strv_builder_end(builder));
    for (char **name = names; *name != NULL; name++) {
        g_autofree char *service = g_strndup(*name, strcspn(*name, " "));
        bool unread = false, messages = false;

        for (unsigned i = 0; i < G_N_ELEMENTS(all); i++) {
            unread |= json_read_member(json_read_member(all[i], "unread"),
                                       service) != NULL;
            messages |=
                json_read_number(table_of(all[i], *name), "messages") != 0;
        }
        if ((messages || !unread) && g_strcmp0(*name, name[1]) != 0 &&
            !g_strv_contains((const char *const *)states->restless, *name)) {
            add_table(details, states, *name, failed);
        }
    }
    return json_node_init_array(json_node_alloc(), details);
}

/* Returns the least doubtful table with one of the @verdicts, or NULL. */
static JsonNode *
clearest(JsonNode *details, const char *verdicts)
{
    JsonNode *best = NULL, *one;

    for (unsigned i = 0; (one = json_read_item(details, i)) != NULL; i++) {
        if (reader_is_among(json_read_text(one, "verdict"), verdicts) &&
            (best == NULL || json_read_number(one, "doubt") <
                                 json_read_number(best, "doubt"))) {
            best = one;
        }
    }
    return best;
}

static void
put_words(TryDifference *found, JsonNode *table)
{
    long before = json_read_number(table, "before");
    long wanted = json_read_number(table, "without") - before;
    long got = json_read_number(table, "with") - before;
    bool sent = json_read_number(table, "messages");
    bool shrinks = got < 0 || (got == 0 && wanted < 0);
    const char *opposite = shrinks ? "gaining " : "losing ";

    g_snprintf(found->words, sizeof found->words,
               got == wanted ? "%s misses an update"
                             : "%s %s %ld %s%s instead of %s%ld",
               json_read_text(table, "table"),
               sent      ? "arrives"
               : shrinks ? "loses"
                         : "gains",
               ABS(got), sent ? "time" : "row", ABS(got) == 1 ? "" : "s",
               got * wanted < 0 ? opposite : "", ABS(wanted));
}

/* Takes the tables with @verdict as the difference, if they rank higher. The
 * more doubtful ones among them would only split one cause into several. */
static void
offer(TryDifference *found, const char *verdict, int rank)
{
    JsonNode *best = clearest(found->details, verdict), *one;
    int doubt = (int)json_read_number(best, "doubt");

    if (best == NULL || rank - doubt <= found->rank) {
        return;
    }
    *found = (TryDifference){verdict, rank - doubt, .details = found->details};
    put_words(found, best);
    for (unsigned i = 0; (one = json_read_item(found->details, i)); i++) {
        if (strcmp(json_read_text(one, "verdict"), verdict) == 0 &&
            json_read_number(one, "doubt") == doubt) {
            g_strlcat(found->tables, one != best ? ", " : "",
                      sizeof found->tables);
            g_strlcat(found->tables, json_read_text(one, "table"),
                      sizeof found->tables);
        }
    }
}

TryDifference
try_state_compare(const TryStates *states, bool failed)
{
    TryDifference found = {.details = compare_tables(states, failed)};
    JsonNode *done = clearest(found.details, "done other");
    JsonNode *undone = clearest(found.details, "undone other");

    if (failed && done != NULL && undone != NULL) {
        found.verdict = "half-done";
        found.rank = 60 - (int)MAX(json_read_number(done, "doubt"),
                                   json_read_number(undone, "doubt"));
        g_snprintf(found.words, sizeof found.words,
                   done == undone ? "leaves only a part of its changes in %s"
                   : strcmp(json_read_text(undone, "verdict"), "other") == 0
                       ? "takes effect in %s, but not fully in %s"
                       : "takes effect in %s, but not in %s",
                   json_read_text(done, "table"),
                   json_read_text(undone, "table"));
        /* Such a table is one cause, whatever the request. */
        if (found.rank == 60 - DOUBT_MAX) {
            g_strlcpy(found.tables,
                      json_read_text(
                          json_read_number(done, "doubt") == DOUBT_MAX ? done
                                                                       : undone,
                          "table"),
                      sizeof found.tables);
        }
    }
    offer(&found, "doubled", 85);
    if (!failed) {
        offer(&found, "lost", 75);
        offer(&found, "other", 45);
    }
    return found;
}
