/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps lists of conditions, compares them, and prints the differences. */
#include "sim/run/conditions/conditions.h"

#include <inttypes.h>
#include <string.h>

#include "sim/util/json_text.h"

#define BETWEEN " | "
/* The most differences on a screen. Two plans may differ in thousands. */
#define LINES_SHOWN 40u
/* The most bytes of a value in a line, and those before a late difference. */
#define VALUE_SHOWN   160u
#define CONTEXT_SHOWN 30u

static void free_condition(void *condition);
static void add_difference(GArray *differences, const Condition *a,
                           const Condition *b, bool detailed);
static void clear_difference(void *difference);
static void append_value(GString *line, const char *value, size_t from);

Conditions *
conditions_new(void)
{
    Conditions *conditions = g_new(Conditions, 1);

    *conditions = (Conditions){g_ptr_array_new_with_free_func(free_condition),
                               g_hash_table_new(g_str_hash, g_str_equal), true};
    return conditions;
}

void
conditions_free(Conditions *conditions)
{
    if (conditions != NULL) {
        g_hash_table_unref(conditions->keys);
        g_ptr_array_unref(conditions->items);
        g_free(conditions);
    }
}

static void
free_condition(void *data)
{
    Condition *condition = data;

    g_free(condition->key);
    g_free(condition->value);
    g_free(condition);
}

void
conditions_add(Conditions *conditions, ConditionKind kind, const char *key,
               const char *value)
{
    Condition *condition = g_hash_table_lookup(conditions->keys, key);
    g_autofree char *known = NULL, *sought = NULL;

    if (value == NULL) {
        return;
    }
    if (condition == NULL) {
        condition = g_new(Condition, 1);
        *condition = (Condition){kind, g_strdup(key), g_strdup(value)};
        g_ptr_array_add(conditions->items, condition);
        g_hash_table_insert(conditions->keys, condition->key, condition);
        return;
    }
    known = g_strconcat(BETWEEN, condition->value, BETWEEN, NULL);
    sought = g_strconcat(BETWEEN, value, BETWEEN, NULL);
    if (strstr(known, sought) == NULL) {
        g_free(condition->value);
        condition->value = g_strconcat(known + strlen(BETWEEN), value, NULL);
        condition->kind = MIN(condition->kind, kind);
    }
}

void
conditions_add_hash(Conditions *conditions, const char *name, uint64_t hash)
{
    g_autofree char *key = g_strconcat(CONDITIONS_CONTENT, name, NULL);
    g_autofree char *value = g_strdup_printf("%016" PRIx64, hash);

    conditions_add(conditions, CONDITION_DETAIL, key, hash != 0 ? value : NULL);
}

void
conditions_add_all(Conditions *conditions, const Conditions *more)
{
    g_assert(conditions != more);
    for (unsigned i = 0; i < more->items->len; i++) {
        const Condition *item = more->items->pdata[i];

        conditions_add(conditions, item->kind, item->key, item->value);
    }
    conditions->detailed = conditions->detailed && more->detailed;
}

const char *
conditions_value(const Conditions *conditions, const char *key)
{
    const Condition *condition = g_hash_table_lookup(conditions->keys, key);

    return condition != NULL ? condition->value : NULL;
}

/* The faults of plans come last, because there may be many. */
static gint
plans_last(gconstpointer left, gconstpointer right)
{
    const ConditionsDifference *one = left, *other = right;

    return g_str_has_prefix(one->key, CONDITIONS_PLAN) -
           g_str_has_prefix(other->key, CONDITIONS_PLAN);
}

GArray *
conditions_compare(const Conditions *a, const Conditions *b)
{
    GArray *list = g_array_new(FALSE, FALSE, sizeof(ConditionsDifference));
    bool detailed = a->detailed && b->detailed;

    g_array_set_clear_func(list, clear_difference);
    for (unsigned i = 0; i < a->items->len; i++) {
        const Condition *item = a->items->pdata[i];

        add_difference(list, item, g_hash_table_lookup(b->keys, item->key),
                       detailed);
    }
    for (unsigned i = 0; i < b->items->len; i++) {
        const Condition *item = b->items->pdata[i];

        if (!g_hash_table_contains(a->keys, item->key)) {
            add_difference(list, NULL, item, detailed);
        }
    }
    g_array_sort(list, plans_last); /* stable */
    return list;
}

/* If only one side has a group of clients, its defaults are not listed. */
static void
add_difference(GArray *differences, const Condition *a, const Condition *b,
               bool detailed)
{
    const Condition *any = a != NULL ? a : b;
    ConditionsDifference difference;

    g_assert(any != NULL);
    if (any->kind == (detailed ? CONDITION_SUM : CONDITION_DETAIL) ||
        (a != NULL && b != NULL ? strcmp(a->value, b->value) == 0
                                : any->kind == CONDITION_DEFAULT)) {
        return;
    }
    difference = (ConditionsDifference){g_strdup(any->key),
                                        a != NULL ? g_strdup(a->value) : NULL,
                                        b != NULL ? g_strdup(b->value) : NULL};
    g_array_append_val(differences, difference);
}

static void
clear_difference(void *data)
{
    ConditionsDifference *difference = data;

    g_free(difference->key);
    g_free(difference->a);
    g_free(difference->b);
}

char *
conditions_line(const ConditionsDifference *difference)
{
    const char *a = difference->a, *b = difference->b;
    g_autoptr(GString) line = g_string_new(difference->key);
    size_t same = 0;

    while (a != NULL && b != NULL && a[same] != '\0' && a[same] == b[same]) {
        same++;
    }
    same = same + CONTEXT_SHOWN > VALUE_SHOWN ? same - CONTEXT_SHOWN : 0;
    g_string_append(line, ": ");
    append_value(line, a, same);
    g_string_append(line, " -> ");
    append_value(line, b, same);
    for (char *at = line->str; *at != '\0'; at++) {
        if (g_ascii_iscntrl(*at)) {
            *at = ' ';
        }
    }
    return g_utf8_make_valid(line->str, -1);
}

static void
append_value(GString *line, const char *value, size_t from)
{
    if (value == NULL || value[0] == '\0') {
        g_string_append(line, "none");
        return;
    }
    g_string_append_printf(line, "%s%.*s%s", from > 0 ? "..." : "",
                           (int)VALUE_SHOWN, value + from,
                           strlen(value + from) > VALUE_SHOWN ? "..." : "");
}

char *
conditions_text(const GArray *differences, const char *between, unsigned most)
{
    GString *text = g_string_new(NULL);

    g_assert(most > 0);
    for (unsigned i = 0; i < MIN(differences->len, most); i++) {
        g_autofree char *line = conditions_line(
            &g_array_index(differences, ConditionsDifference, i));

        g_string_append_printf(text, "%s%s", i > 0 ? between : "", line);
    }
    if (differences->len > most) {
        g_string_append_printf(text, "%s... and %u more", between,
                               differences->len - most);
    }
    return g_string_free(text, FALSE);
}

void
conditions_print(FILE *stream, const GArray *differences, unsigned indent)
{
    g_autofree char *between = g_strdup_printf("\n%*s", (int)indent, "");
    g_autofree char *text = conditions_text(differences, between, LINES_SHOWN);

    if (differences->len > 0) {
        fprintf(stream, "%s%s%s\n", between + 1, text,
                differences->len > LINES_SHOWN ? " with --json" : "");
    }
}

void
conditions_json(JsonBuilder *json, const char *name, const GArray *differences)
{
    json_text_array(json, name);
    for (unsigned i = 0; i < differences->len; i++) {
        const ConditionsDifference *difference =
            &g_array_index(differences, ConditionsDifference, i);

        json_builder_begin_object(json);
        json_text_member(json, "key", difference->key);
        json_text_member(json, "a", difference->a);
        json_text_member(json, "b", difference->b);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
}
