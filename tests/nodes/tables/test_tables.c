/* SPDX-License-Identifier: Apache-2.0 */
/* Compares tables with a plain model under random changes. A field of the model
 * is a rank in an ascending list of awkward values, so the model orders rows
 * without knowing how they are encoded. */
#include <check.h>
#include <glib.h>
#include <string.h>

#include "nodes/tables/tables.h"
#include "tests/nodes/tables/rows.pb-c.h"

enum { NAME, ID, LEVEL, BLOB, UNTIL, TAGS, LABELS, FLAG, FIELDS };
enum { RANKS = 6, IDS = 400, KEYS = RANKS * IDS, ITEMS = 3, DIGIT = 512 };

static char *const texts[RANKS] = {"", "\1", "\1\1", "a", "a\377", "\377"};
static const int32_t levels[RANKS] = {INT32_MIN, -257, -1, 0, 255, INT32_MAX};
static const uint32_t tags[RANKS] = {0, 1, 255, 256, 65535, UINT32_MAX};
static const uint64_t times[RANKS] = {0, 1, 255, 256, INT64_MAX, UINT64_MAX};
static const Slice blobs[RANKS] = {
    {(const uint8_t *)"", 0, NULL},     {(const uint8_t *)"\0", 1, NULL},
    {(const uint8_t *)"\0\0", 2, NULL}, {(const uint8_t *)"\0\1", 2, NULL},
    {(const uint8_t *)"\1", 1, NULL},   {(const uint8_t *)"\2", 1, NULL}};

static const TableShape shapes[] = {
    {"other", &rows__row__descriptor, .key = ""},
    {"rows", &rows__row__descriptor, "name id",
     .indexes = {"level blob", "tags level", "flag labels"}, "until"}};
enum { ROWS = 1 };

/* The orders of the table: their fields, followed by those of the key. */
static const struct {
    unsigned count, fields[4];
} orders[] = {{2, {NAME, ID}},
              {4, {LEVEL, BLOB, NAME, ID}},
              {4, {TAGS, LEVEL, NAME, ID}},
              {4, {FLAG, LABELS, NAME, ID}},
              {3, {UNTIL, NAME, ID}}};
static const char *const names[FIELDS] = {"name",  "id",   "level",  "blob",
                                          "until", "tags", "labels", "flag"};

typedef struct Plain {
    bool present;
    unsigned items; /* of TAGS and LABELS */
    unsigned ranks[FIELDS][ITEMS];
} Plain;

typedef struct Model {
    Plain rows[KEYS];
} Model;

static GRand *dice;
static Arena arena;
static Tables *tables;
static Model model;
static unsigned put_percent;

static unsigned
below(unsigned bound)
{
    return (unsigned)g_rand_int_range(dice, 0, (int)bound);
}

static Tables *
new_tables(const TableShape *list, unsigned count)
{
    char error[200] = "";
    Tables *made = tables_new(list, count, error, sizeof error);

    ck_assert_msg(made != NULL, "%s", error);
    return made;
}

static Plain
random_row(void)
{
    static const unsigned bounds[FIELDS] = {RANKS, IDS,   RANKS,         RANKS,
                                            RANKS, RANKS, RANKS * RANKS, 2};
    Plain plain = {true, .items = below(ITEMS + 1)};

    for (unsigned i = 0; i < FIELDS * ITEMS; i++) {
        plain.ranks[i / ITEMS][i % ITEMS] = below(bounds[i / ITEMS]);
    }
    return plain;
}

static Plain *
place_of(const Plain *plain)
{
    return &model.rows[plain->ranks[NAME][0] * IDS + plain->ranks[ID][0]];
}

static Rows__Row *
message_of(const Plain *plain)
{
    Rows__Row *row = arena_alloc(&arena, sizeof *row);
    int64_t id = (int64_t)plain->ranks[ID][0] - IDS / 2;
    Slice blob = blobs[plain->ranks[BLOB][0]];

    *row = (Rows__Row){
        .name = plain->ranks[NAME][0] > 0 ? texts[plain->ranks[NAME][0]] : NULL,
        .id = id * id * id * id * id * id * id,
        .level = levels[plain->ranks[LEVEL][0]],
        .blob = {blob.size, (uint8_t *)blob.data},
        .until = times[plain->ranks[UNTIL][0]],
        .flag = (int)plain->ranks[FLAG][0],
        .n_tags = plain->items,
        .tags = arena_alloc(&arena, ITEMS * sizeof row->tags[0]),
        .n_labels = plain->items,
        .labels = arena_alloc(&arena, ITEMS * sizeof(void *))};
    for (unsigned i = 0; i < plain->items; i++) {
        row->tags[i] = tags[plain->ranks[TAGS][i]];
        row->labels[i] = arena_alloc(&arena, sizeof *row->labels[i]);
        row->labels[i]->key = texts[plain->ranks[LABELS][i] / RANKS];
        row->labels[i]->value = texts[plain->ranks[LABELS][i] % RANKS];
    }
    return row;
}

static void
assert_row(void *row, const Plain *plain)
{
    g_assert_true((row != NULL) == (plain != NULL && plain->present));
    if (row != NULL) {
        Slice got = arena_pack(&arena, &rows__row__descriptor, row);
        Slice expected =
            arena_pack(&arena, &rows__row__descriptor, message_of(plain));

        g_assert_true(got.size == expected.size &&
                      memcmp(got.data, expected.data, got.size) == 0);
    }
}

static void
change(void)
{
    Plain plain = random_row(), *place = place_of(&plain);

    assert_row(tables_get(tables, ROWS, message_of(&plain), &arena), place);
    if (below(100) >= put_percent) {
        g_assert_true(tables_remove(tables, ROWS, message_of(&plain)) ==
                      place->present);
        place->present = false;
        return;
    }
    if (place->present && below(2) == 0) { /* most entries stay */
        unsigned field = LEVEL + below(FIELDS - LEVEL);

        place->ranks[field][ITEMS - 1] = plain.ranks[field][0];
        place->ranks[field][0] = plain.ranks[field][below(2)];
    } else {
        *place = plain;
    }
    tables_put(tables, ROWS, message_of(place));
}

/* Returns the first @fields of an entry as the digits of a number. The other
 * digits are @rest. */
static int64_t
entry_of(const Plain *plain, unsigned order, unsigned fields, unsigned item,
         unsigned rest)
{
    int64_t entry = 0;

    for (unsigned i = 0; i < orders[order].count; i++) {
        unsigned field = orders[order].fields[i];
        bool repeated = field == TAGS || field == LABELS;

        entry = entry * DIGIT +
                (i < fields ? plain->ranks[field][repeated ? item : 0] : rest);
    }
    return entry;
}

/* Returns the row with the first or last entry within @range, and takes that
 * entry out of the range. */
static const Plain *
model_next(unsigned order, bool backwards, int64_t range[2])
{
    const Plain *found = NULL;
    int64_t best[2] = {range[0], range[1]};

    for (const Plain *row = model.rows; row < model.rows + KEYS; row++) {
        unsigned count = order == 2 || order == 3 ? row->items
                         : order == 4             ? row->ranks[UNTIL][0] > 0
                                                  : 1;

        for (unsigned i = 0; row->present && i < count; i++) {
            int64_t entry = entry_of(row, order, 4, i, 0);

            if (entry >= best[0] && entry <= best[1]) {
                best[!backwards] = entry;
                found = row;
            }
        }
    }
    range[backwards] = backwards ? best[0] - 1 : best[1] + 1;
    return found;
}

static void
scan(void)
{
    unsigned order = below(G_N_ELEMENTS(orders));
    unsigned fields = below(orders[order].count + 1);
    unsigned relation = fields > 0 ? below(3) : 0;
    g_autoptr(GString) where = g_string_new(NULL);
    Plain values = random_row();
    const Plain *expected = &values;
    bool changes = below(2) == 0;
    int64_t range[2];
    TableScan *walk;

    values.items = MAX(values.items, 1);
    order = fields > 0 ? order : 0;
    for (unsigned i = 0; i < fields; i++) {
        g_string_append_printf(where, "%s%s", i > 0 ? " " : "",
                               names[orders[order].fields[i]]);
    }
    g_string_append(where, (const char *[]){"", ">=", "<="}[relation]);
    range[0] = entry_of(&values, order, fields - (relation == 2), 0, 0);
    range[1] = entry_of(&values, order, fields - (relation == 1), 0, DIGIT - 1);
    walk = tables_scan(tables, ROWS, where->str, message_of(&values), &arena);
    for (unsigned i = 0; i < 40 && expected != NULL; i++) {
        Rows__Row *row = tables_next(walk);

        expected = model_next(order, relation == 2, range);
        assert_row(row, expected);
        if (changes && row != NULL && below(4) == 0) {
            g_assert_true(tables_remove(tables, ROWS, row));
            place_of(expected)->present = false;
        } else if (changes && below(2) == 0) {
            change();
        }
    }
}

/* Also checks that the digest and the size depend only on the rows. */
static void
assert_equal(Tables *checked, const Model *expected)
{
    Tables *fresh = new_tables(&shapes[ROWS], 1);
    TableScan *walk = tables_scan(checked, ROWS, "", &(Rows__Row){0}, &arena);
    SimTime deadline = SIM_NEVER;

    for (unsigned i = 0; i < KEYS; i++) {
        const Plain *row = &expected->rows[i];

        if (row->present) {
            assert_row(tables_next(walk), row);
            tables_put(fresh, 0, message_of(row));
            if (row->ranks[UNTIL][0] > 0) {
                deadline = MIN(deadline, times[row->ranks[UNTIL][0]]);
            }
        }
    }
    ck_assert_ptr_null(tables_next(walk));
    ck_assert_uint_eq(tables_count(checked, ROWS), tables_mark(fresh));
    ck_assert_uint_eq(tables_deadline(checked, ROWS), deadline);
    ck_assert_uint_eq(tables_digest(checked), tables_digest(fresh));
    ck_assert_uint_eq(tables_bytes(checked, ROWS), tables_bytes(fresh, 0));
    tables_free(fresh);
}

/* Reads a snapshot in small pieces. If the tables are @busy, they change. */
static GByteArray *
read_snapshot(bool busy)
{
    TablesSnapshot *snapshot = tables_snapshot(tables);
    GByteArray *bytes = g_byte_array_new();
    uint8_t piece[300];
    size_t wanted, got;

    do {
        wanted = 1 + below(sizeof piece);
        got = tables_snapshot_read(snapshot, piece, wanted);
        g_byte_array_append(bytes, piece, (unsigned)got);
        if (busy) {
            change();
        }
    } while (got == wanted);
    tables_snapshot_free(snapshot);
    return bytes;
}

static void
set_up(void)
{
    dice = g_rand_new_with_seed(0);
    arena_init(&arena);
    tables = new_tables(shapes, 2);
    memset(&model, 0, sizeof model);
    put_percent = 100;
}

static void
tear_down(void)
{
    tables_free(tables);
    arena_clear(&arena);
    g_rand_free(dice);
}

/* The table grows to three levels of nodes, and shrinks until it is empty. */
START_TEST(agrees_with_a_model)
{
    static Model earlier;

    g_rand_set_seed(dice, (unsigned)_i);
    for (unsigned round = 0; round < 40 || tables_count(tables, ROWS) > 0;
         round++) {
        size_t mark;

        put_percent = round < 20 ? 90 : round < 30 ? 30 : 0;
        change();
        mark = tables_mark(tables);
        earlier = model;
        for (unsigned i = 0; i < 600; i++) {
            below(100) == 0 ? scan() : change();
        }
        if (below(4) == 0) {
            tables_undo(tables, mark);
            model = earlier;
        }
        tables_commit(tables);
        if (below(3) == 0) {
            g_autoptr(GByteArray) bytes = NULL;

            earlier = model;
            bytes = read_snapshot(true);
            assert_equal(tables, &model);
            ck_assert(
                tables_restore(tables, slice_of(bytes->data, bytes->len)));
            model = earlier;
        }
        assert_equal(tables, &model);
        arena_reset(&arena);
    }
    ck_assert_uint_eq(tables_digest(tables), 0);
    ck_assert_uint_eq(tables_bytes(tables, ROWS), 0);
}
END_TEST

START_TEST(refuses_damaged_snapshots)
{
    g_autoptr(GByteArray) bytes = NULL;

    for (unsigned i = 0; i < 8; i++) {
        change();
    }
    tables_commit(tables);
    bytes = read_snapshot(false);
    change();
    for (unsigned bit = 0; bit < 8 * bytes->len; bit++) {
        g_assert_false(tables_restore(tables, slice_of(bytes->data, bit / 8)));
        bytes->data[bit / 8] ^= (uint8_t)(1 << bit % 8);
        g_assert_false(
            tables_restore(tables, slice_of(bytes->data, bytes->len)));
        bytes->data[bit / 8] ^= (uint8_t)(1 << bit % 8);
    }
    assert_equal(tables, &model);
}
END_TEST

/* The bytes and the digest are stored on disks, and must not change. */
START_TEST(a_later_program_reads_a_snapshot)
{
    static const TableShape later[] = {
        {"rows", &rows__row__descriptor, "name id", .indexes = {"id"}},
        {"new", &rows__row__descriptor, .key = "id"}};
    static const char expected[] = "\n\4rows\22\5\n\1a\20\16\32\10";
    TablesSnapshot *snapshot;
    uint8_t bytes[100];
    Rows__Row *row;
    size_t size;

    tables_put(tables, ROWS, &(Rows__Row){.name = "a", .id = 7});
    tables_commit(tables);
    snapshot = tables_snapshot(tables);
    tables_free(tables);
    size = tables_snapshot_read(snapshot, bytes, sizeof bytes);
    tables_snapshot_free(snapshot);
    ck_assert_uint_eq(size, strlen(expected) + 8);
    ck_assert_mem_eq(bytes, expected, strlen(expected));
    tables = new_tables(later, 2);
    ck_assert(tables_restore(tables, slice_of(bytes, size)));
    ck_assert_uint_eq(tables_digest(tables), UINT64_C(17426729395119211287));
    row = tables_next(
        tables_scan(tables, 0, "id", &(Rows__Row){.id = 7}, &arena));
    ck_assert_str_eq(row->name, "a");
}
END_TEST

static const struct {
    const char *key, *index, *expires, *error;
} mistakes[] = {
    {NULL, NULL, NULL, "table rows has no key"},
    {"nam", NULL, NULL, "a field that the rows lack"},
    {"id", "weight", NULL, "without an order"},
    {"id id id id id", NULL, NULL, "more than four"},
    {"tags", NULL, NULL, "too many repeated"},
    {"id", "tags labels", NULL, "too many repeated"},
    {"id", NULL, "level", "not a uint64"},
    {"id", NULL, NULL, "two tables have the name rows"},
};

START_TEST(names_a_mistake_in_a_shape)
{
    TableShape list[] = {shapes[ROWS],
                         {"rows", &rows__row__descriptor, mistakes[_i].key,
                          .indexes = {mistakes[_i].index},
                          mistakes[_i].expires}};
    char error[200];

    ck_assert_ptr_null(tables_new(list, 2, error, sizeof error));
    ck_assert_msg(strstr(error, mistakes[_i].error) != NULL, "%s", error);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("tables");
    TCase *tcase = tcase_create("tables");
    SRunner *runner;
    int failed;

    tcase_add_checked_fixture(tcase, set_up, tear_down);
    tcase_add_loop_test(tcase, agrees_with_a_model, 0,
                        g_getenv("TEST_FULL") != NULL ? 30 : 2);
    tcase_add_test(tcase, refuses_damaged_snapshots);
    tcase_add_test(tcase, a_later_program_reads_a_snapshot);
    tcase_add_loop_test(tcase, names_a_mistake_in_a_shape, 0,
                        G_N_ELEMENTS(mistakes));
    suite_add_tcase(suite, tcase);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
