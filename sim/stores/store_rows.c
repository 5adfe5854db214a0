/* SPDX-License-Identifier: Apache-2.0 */
/* Times are masked before a field is cut, so they do not change its hash. */
#include "sim/stores/store_rows.h"

#define SEPARATORS "\t\x1f"
#define FIELD_MAX  80                     /* characters */
#define NEAR_S     (INT64_C(400) * 86400) /* most tokens expire sooner */
/* An ISO time, or a number whose first group may be seconds since 1970. */
#define TIMES                                                                  \
    "\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?"            \
    "(?:Z|[+-]\\d\\d(?::?\\d\\d)?)?|"                                          \
    "(?<![[:alnum:]])(\\d{10})(?:\\d{3}){0,3}(?:\\.\\d+)?(?![[:alnum:]])"

static gboolean
mask(const GMatchInfo *match, GString *out, void *date)
{
    g_autofree char *all = g_match_info_fetch(match, 0);
    g_autofree char *seconds = g_match_info_fetch(match, 1);
    int64_t distance = g_ascii_strtoll(seconds ?: "", NULL, 10) -
                       (int64_t)(*(SimTime *)date / SIM_S);

    g_string_append(out,
                    all[4] == '-' || ABS(distance) < NEAR_S ? "TIME" : all);
    return FALSE;
}

/* Returns @fields as a readable text, which the caller owns. */
static char *
row_text(const GRegex *times, const char *fields, SimTime date)
{
    g_autofree char *masked =
        g_regex_replace_eval(times, fields, -1, 0, 0, mask, &date, NULL);
    GString *row = g_string_new(NULL);

    for (char *rest = masked; rest != NULL;) {
        const char *field = strsep(&rest, SEPARATORS), *at = field;

        /* Nobody minds whether the first use of something was noted. */
        if (g_str_has_prefix(field, "last") &&
            (g_str_has_suffix(field, "=NULL") ||
             g_str_has_suffix(field, "=TIME"))) {
            continue;
        }

        g_string_append(row, row->len > 0 ? ", " : "");
        for (unsigned i = 0; *at != '\0' && i < FIELD_MAX; i++) {
            gunichar letter = g_utf8_get_char_validated(at, -1);

            if (letter >= ' ' && g_unichar_validate(letter)) {
                g_string_append_unichar(row, letter);
                at = g_utf8_next_char(at);
            } else {
                g_string_append_printf(row, "\\x%02x", (uint8_t)*at++);
            }
        }
        if (*at != '\0') {
            g_autofree char *hash =
                g_compute_checksum_for_string(G_CHECKSUM_MD5, field, -1);

            g_string_append_printf(row, "...#%.8s", hash);
        }
    }
    return g_string_free(row, FALSE);
}

typedef struct Table {
    uint64_t count;
    GSList *rows; /* texts, borrowed from the lines */
} Table;

static JsonObject *
table_json(Table *table, const GRegex *times, SimTime date)
{
    JsonObject *json = json_object_new();

    json_object_set_int_member(json, "count", (int64_t)table->count);
    if (table->count <= STORE_ROWS_MAX) {
        JsonArray *rows = json_array_new();

        for (GSList *at = table->rows; at != NULL; at = at->next) {
            at->data = row_text(times, at->data, date);
        }
        table->rows = g_slist_sort(table->rows, (GCompareFunc)strcmp);
        for (GSList *at = table->rows; at != NULL; at = at->next) {
            json_array_add_string_element(rows, at->data);
            g_free(at->data);
        }
        json_object_set_array_member(json, "rows", rows);
    }
    return json;
}

static void
add_line(GTree *found, char *line)
{
    char *name = strpbrk(line, SEPARATORS) ? strsep(&line, SEPARATORS) : NULL;
    const char *last =
        name != NULL && *name == '\0' ? strpbrk(line, SEPARATORS) : NULL;
    guint64 count = 1;
    Table *table;

    if (last != NULL &&
        g_ascii_string_to_unsigned(last + 1, 10, STORE_ROWS_MAX + 1, UINT32_MAX,
                                   &count, NULL)) {
        name = strsep(&line, SEPARATORS);
    }
    name = name != NULL && *name != '\0' ? name : (char *)"state";
    table = g_tree_lookup(found, name);
    if (table == NULL) {
        table = g_new0(Table, 1);
        g_tree_insert(found, name, table);
    }
    table->count += count;
    table->rows = g_slist_prepend(table->rows, line);
}

void
store_rows_add(JsonObject *tables, const char *service, char *lines,
               char **ignore, SimTime date)
{
    g_autoptr(GRegex) times =
        g_regex_new(TIMES, G_REGEX_RAW | G_REGEX_OPTIMIZE, 0, NULL);
    g_autoptr(GTree) found = g_tree_new((GCompareFunc)strcmp);

    for (char *line; (line = strsep(&lines, "\n")) != NULL;) {
        if (*line != '\0') {
            add_line(found, line);
        }
    }
    for (GTreeNode *at = g_tree_node_first(found); at != NULL;
         at = g_tree_node_next(at)) {
        g_autofree Table *table = g_tree_node_value(at);
        const char *key = g_tree_node_key(at);
        g_autofree char *name = g_utf8_validate(key, -1, NULL)
                                    ? g_strdup(key)
                                    : g_strescape(key, NULL);
        g_autofree char *whole = g_strjoin(" ", service, name, NULL);
        bool ignored = false;

        for (char **pattern = ignore; pattern != NULL && *pattern != NULL;
             pattern++) {
            ignored |= g_pattern_match_simple(*pattern, name);
        }
        if (!ignored) {
            json_object_set_object_member(tables, whole,
                                          table_json(table, times, date));
        }
        g_slist_free(table->rows);
    }
}
