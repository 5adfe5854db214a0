/* SPDX-License-Identifier: Apache-2.0 */
/* A table is a map from keys to packed rows, and a set of entries for each
 * index. An entry ends with the key, so it stays when other fields change. */
#include <stdio.h>
#include <string.h>

#include "nodes/hash.h"
#include "nodes/tables/tables_private.h"

/* What a row and an entry take besides their bytes, on average. */
enum { ROW_OVERHEAD = 90, ENTRY_OVERHEAD = 11 };

/* A change that is not committed. It owns its rows; one may be NULL. */
typedef struct Change {
    Table *table;
    Bytes *before, *after;
} Change;

static bool
add_order(Table *table, const char *list, char *error, size_t error_size)
{
    const char *wrong =
        row_order_init(&table->orders[table->order_count], table->shape.row,
                       list, table->order_count > 0 ? table->orders : NULL);

    if (wrong != NULL) {
        g_snprintf(error, error_size, "table %s: \"%s\" %s", table->shape.name,
                   list, wrong);
    }
    table->lists[table->order_count++] = list;
    return wrong == NULL;
}

static bool
table_init(Table *table, const TableShape *shape, char *error, size_t size)
{
    RowOrder *last;

    g_assert(shape->name != NULL && shape->row != NULL);
    table->shape = *shape;
    table->seed = hash_bytes(shape->name, strlen(shape->name), 0);
    if (shape->key == NULL) {
        g_snprintf(error, size, "table %s has no key", shape->name);
        return false;
    }
    for (unsigned i = 0; i <= TABLE_INDEXES_MAX; i++) {
        const char *list = i == 0 ? shape->key : shape->indexes[i - 1];

        if (list != NULL && !add_order(table, list, error, size)) {
            return false;
        }
    }
    if (shape->expires == NULL) {
        return true;
    }
    last = &table->orders[table->order_count];
    if (!add_order(table, shape->expires, error, size)) {
        return false;
    }
    last->deadline = last->own == 1 && last->repeated == NULL &&
                     last->fields[0]->type == PROTOBUF_C_TYPE_UINT64;
    if (!last->deadline) {
        g_snprintf(error, size, "table %s: the deadline \"%s\" is not a uint64",
                   shape->name, shape->expires);
    }
    return last->deadline;
}

Table *
tables_named(Tables *tables, Slice name)
{
    for (unsigned i = 0; i < tables->count; i++) {
        const char *own = tables->tables[i].shape.name;

        if (strlen(own) == name.size &&
            memcmp(own, name.data, name.size) == 0) {
            return &tables->tables[i];
        }
    }
    return NULL;
}

Tables *
tables_new(const TableShape *shapes, unsigned count, char *error,
           size_t error_size)
{
    Tables *tables = g_malloc0(sizeof *tables + count * sizeof(Table));

    tables->changes = g_array_new(false, false, sizeof(Change));
    tables->entry = g_string_new(NULL);
    tables->other = g_string_new(NULL);
    arena_init(&tables->arena);
    for (unsigned i = 0; i < count; i++, tables->count++) {
        if (!table_init(&tables->tables[i], &shapes[i], error, error_size)) {
            break;
        }
        if (tables_named(tables, slice_text(shapes[i].name)) != NULL) {
            g_snprintf(error, error_size, "two tables have the name %s",
                       shapes[i].name);
            break;
        }
    }
    if (tables->count < count) {
        g_clear_pointer(&tables, tables_free);
    }
    return tables;
}

void
tables_clear_content(Content *content)
{
    for (unsigned i = 0; i < ORDERS_MAX; i++) {
        btree_clear(&content->trees[i]);
    }
}

void
tables_free(Tables *tables)
{
    if (tables == NULL) {
        return;
    }
    tables_commit(tables);
    for (unsigned i = 0; i < tables->count; i++) {
        tables_clear_content(&tables->tables[i].content);
    }
    g_array_unref(tables->changes);
    g_string_free(tables->entry, true);
    g_string_free(tables->other, true);
    arena_clear(&tables->arena);
    g_free(tables);
}

static Table *
table_at(const Tables *tables, unsigned table)
{
    g_assert(table < tables->count);
    return (Table *)&tables->tables[table];
}

/* Returns the message of a stored row, or NULL if @packed is NULL. */
static void *
unpack(const Table *table, Bytes *packed, Arena *arena)
{
    void *row;

    if (packed == NULL) {
        return NULL;
    }
    row = arena_unpack(arena, table->shape.row, slice_bytes(packed));
    g_assert(row != NULL);
    return row;
}

static Slice
entry_of(const RowOrder *order, const void *row, size_t item, GString *out)
{
    return row_order_write(order, order->count, row, item, out);
}

/* Replaces the entries of the row @before by those of the row @after. */
static void
update_index(Tables *tables, Table *table, unsigned index, const void *before,
             const void *after)
{
    const RowOrder *order = &table->orders[index];
    Btree *tree = &table->content.trees[index];
    size_t old_count = row_order_entries(order, before);
    size_t new_count = row_order_entries(order, after);
    bool same = old_count == new_count;
    BtreeItem first;

    for (size_t i = 0; same && i < old_count; i++) {
        row_order_write(order, order->own, before, i, tables->entry);
        row_order_write(order, order->own, after, i, tables->other);
        same = tables->entry->len == tables->other->len &&
               memcmp(tables->entry->str, tables->other->str,
                      tables->entry->len) == 0;
    }
    if (same) {
        return;
    }
    for (size_t i = 0; i < old_count; i++) {
        btree_remove(tree, entry_of(order, before, i, tables->entry));
    }
    for (size_t i = 0; i < new_count; i++) {
        btree_put(tree, entry_of(order, after, i, tables->entry), NULL);
    }
    if (order->deadline) {
        table->content.deadline =
            btree_find(tree, slice_text(""), BTREE_FROM, &first)
                ? row_order_number(first.key)
                : 0;
    }
}

static bool
same_row(const Bytes *one, const Bytes *other)
{
    return one != NULL && other != NULL && one->size == other->size &&
           memcmp(one->data, other->data, one->size) == 0;
}

Bytes *
tables_store(Tables *tables, Table *table, const void *row, Bytes *packed)
{
    Content *content = &table->content;
    Slice key = entry_of(table->orders, row, 0, tables->entry);
    Bytes *old = packed != NULL ? btree_put(content->trees, key, packed)
                                : btree_remove(content->trees, key);
    const void *before;

    tables->version++;
    if (same_row(old, packed)) {
        return old;
    }
    before = table->order_count > 1 ? unpack(table, old, &tables->arena) : NULL;
    for (unsigned i = 1; i < table->order_count; i++) {
        update_index(tables, table, i, before, packed != NULL ? row : NULL);
    }
    if (old != NULL) {
        tables->digest -= hash_bytes(old->data, old->size, table->seed);
        content->row_bytes -= old->size;
    }
    if (packed != NULL) {
        tables->digest += hash_bytes(packed->data, packed->size, table->seed);
        content->row_bytes += packed->size;
    }
    arena_reset(&tables->arena);
    return old;
}

uint64_t
tables_view(Tables *tables, uint64_t viewer)
{
    uint64_t hidden = tables->hidden;

    tables->viewer = viewer;
    tables->hidden = 0;
    return hidden;
}

/* Returns @packed, or NULL if that row is hidden. */
static Bytes *
visible(Tables *tables, Bytes *packed)
{
    if (tables->viewer == 0 || packed == NULL || ROW_OWNER(packed) == 0 ||
        ROW_OWNER(packed) == tables->viewer) {
        return packed;
    }
    tables->hidden++;
    return NULL;
}

static Bytes *
find(Tables *tables, const Table *table, const void *key)
{
    return visible(tables,
                   btree_get(table->content.trees,
                             entry_of(table->orders, key, 0, tables->entry)));
}

void *
tables_get(Tables *tables, unsigned table, void *key, Arena *arena)
{
    Table *own = table_at(tables, table);

    return unpack(own, find(tables, own, key), arena);
}

void
tables_put(Tables *tables, unsigned table, void *row)
{
    tables_put_for(tables, table, row, 0);
}

void
tables_put_for(Tables *tables, unsigned table, void *row, uint64_t owner)
{
    Change change = {.table = table_at(tables, table)};

    arena_complete(change.table->shape.row, row);
    change.after = bytes_new(protobuf_c_message_get_packed_size(row));
    protobuf_c_message_pack(row, change.after->data);
    change.before =
        tables_store(tables, change.table, row, bytes_ref(change.after));
    ROW_OWNER(change.after) = visible(tables, change.before) != NULL
                                  ? ROW_OWNER(change.before)
                                  : owner;
    g_array_append_val(tables->changes, change);
}

bool
tables_remove(Tables *tables, unsigned table, void *key)
{
    Change change = {.table = table_at(tables, table)};

    if (tables->viewer != 0 && find(tables, change.table, key) == NULL) {
        return false;
    }
    change.before = tables_store(tables, change.table, key, NULL);
    if (change.before != NULL) {
        g_array_append_val(tables->changes, change);
    }
    return change.before != NULL;
}

uint64_t
tables_count(const Tables *tables, unsigned table)
{
    return table_at(tables, table)->content.trees[0].count;
}

SimTime
tables_deadline(const Tables *tables, unsigned table)
{
    SimTime deadline = table_at(tables, table)->content.deadline;

    return deadline != 0 ? deadline : SIM_NEVER;
}

uint64_t
tables_digest(const Tables *tables)
{
    return tables->digest;
}

uint64_t
tables_row_bytes(const Tables *tables, unsigned table)
{
    return table_at(tables, table)->content.row_bytes;
}

uint64_t
tables_bytes(const Tables *tables, unsigned table)
{
    const Content *content = &table_at(tables, table)->content;
    uint64_t bytes =
        content->row_bytes + content->trees[0].count * ROW_OVERHEAD;

    for (unsigned i = 0; i < tables->tables[table].order_count; i++) {
        bytes += content->trees[i].key_bytes +
                 content->trees[i].count * ENTRY_OVERHEAD;
    }
    return bytes;
}

size_t
tables_mark(const Tables *tables)
{
    return tables->changes->len;
}

void
tables_undo(Tables *tables, size_t mark)
{
    g_assert(mark <= tables->changes->len);
    for (size_t i = tables->changes->len; i-- > mark;) {
        Change *change = &g_array_index(tables->changes, Change, i);
        Bytes *either = change->before != NULL ? change->before : change->after;
        void *row = unpack(change->table, either, &tables->arena);
        Bytes *undone =
            tables_store(tables, change->table, row, change->before);

        g_assert(undone == change->after);
        arena_reset(&tables->arena);
        bytes_unref(undone);
        bytes_unref(change->after);
    }
    g_array_set_size(tables->changes, (unsigned)mark);
}

void
tables_commit(Tables *tables)
{
    for (unsigned i = 0; i < tables->changes->len; i++) {
        bytes_unref(g_array_index(tables->changes, Change, i).before);
        bytes_unref(g_array_index(tables->changes, Change, i).after);
    }
    g_array_set_size(tables->changes, 0);
}

bool
tables_next_change(Tables *tables, unsigned table, size_t *place, void *rows[2],
                   Arena *arena)
{
    const Table *own = table_at(tables, table);

    while (*place < tables->changes->len) {
        Change change = g_array_index(tables->changes, Change, (*place)++);

        if (change.table == own && !same_row(change.before, change.after)) {
            rows[0] = unpack(own, change.before, arena);
            rows[1] = unpack(own, change.after, arena);
            return true;
        }
    }
    return false;
}

struct TableScan {
    Tables *tables;
    const Table *table;
    unsigned index; /* 0: the key */
    Arena *arena;
    /* The walk goes on at this side of `position`, while entries begin with the
     * same `prefix` bytes. `position` has `capacity` bytes. */
    BtreeSide side;
    uint8_t *position;
    size_t size, capacity, prefix;
    bool over;
    /* The last entry. It is only valid at this version of the tables. */
    BtreeItem item;
    uint64_t version;
};

/* Returns the number of the first order that begins with @list, and the length
 * of the list in @fields. The key behind an index counts if no order fits
 * without that. */
static unsigned
choose_order(const Table *table, Slice list, unsigned *fields)
{
    for (int with_key = 0; with_key <= 1; with_key++) {
        for (unsigned i = 0; i < table->order_count; i++) {
            int count = row_order_match(&table->orders[i], list);

            *fields = (unsigned)count;
            if (count >= 0 && (with_key || *fields <= table->orders[i].own)) {
                return i;
            }
        }
    }
    g_error("table %s: no key or index begins with \"%.*s\"", table->shape.name,
            (int)list.size, list.data);
}

static void
set_position(TableScan *scan, Slice position)
{
    if (position.size >= scan->capacity) {
        scan->capacity = 2 * position.size + 16;
        scan->position = arena_alloc(scan->arena, scan->capacity);
    }
    memcpy(scan->position, position.data, position.size);
    scan->size = position.size;
}

TableScan *
tables_scan(Tables *tables, unsigned table, const char *where, void *values,
            Arena *arena)
{
    TableScan *scan = arena_alloc(arena, sizeof *scan);
    Slice list = slice_of(where, strcspn(where, "<>"));
    const char *relation = where + list.size;
    const RowOrder *order;
    unsigned fields;

    *scan = (TableScan){tables, table_at(tables, table), .arena = arena,
                        .side = *relation == '<' ? BTREE_BEFORE : BTREE_FROM};
    scan->index = choose_order(scan->table, list, &fields);
    order = &scan->table->orders[scan->index];
    for (unsigned i = 0; i < fields; i++) {
        if (order->fields[i] == order->repeated &&
            row_order_entries(order, values) == 0) {
            scan->over = true;
            return scan;
        }
    }
    set_position(scan,
                 row_order_write(order, fields, values, 0, tables->entry));
    scan->prefix = scan->size;
    if (*relation != '\0') {
        g_assert(fields > 0 && strcmp(relation + 1, "=") == 0);
        scan->prefix =
            row_order_write(order, fields - 1, values, 0, tables->entry).size;
    }
    if (scan->side == BTREE_BEFORE) {
        /* Go behind all entries that begin with the position. The last field
         * has a byte that is not 255. */
        while (++scan->position[scan->size - 1] == 0) {
            scan->size--;
        }
    }
    return scan;
}

TableScan *
tables_scan_after(Tables *tables, unsigned table, void *key, Arena *arena)
{
    TableScan *scan = tables_scan(
        tables, table, key != NULL ? table_at(tables, table)->shape.key : "",
        key, arena);

    scan->prefix = 0;
    scan->side = key != NULL ? BTREE_AFTER : BTREE_FROM;
    return scan;
}

static Bytes *
next_row(TableScan *scan)
{
    const Btree *trees = scan->table->content.trees;
    bool backwards = scan->side == BTREE_BEFORE;
    BtreeItem *item = &scan->item;
    Bytes *row;

    if (scan->over) {
        return NULL;
    }
    if (item->leaf != NULL && scan->version == scan->tables->version) {
        scan->over = !btree_step(&trees[scan->index], backwards, item);
    } else {
        scan->over =
            !btree_find(&trees[scan->index],
                        slice_of(scan->position, scan->size), scan->side, item);
    }
    if (scan->over || item->key.size < scan->prefix ||
        memcmp(item->key.data, scan->position, scan->prefix) != 0) {
        scan->over = true;
        return NULL;
    }
    set_position(scan, item->key);
    scan->side = backwards ? BTREE_BEFORE : BTREE_AFTER;
    scan->version = scan->tables->version;
    row =
        scan->index == 0
            ? item->value
            : btree_get(trees, row_order_key(&scan->table->orders[scan->index],
                                             item->key));
    g_assert(row != NULL);
    return row;
}

void *
tables_next(TableScan *scan)
{
    Bytes *row;

    do {
        row = next_row(scan);
    } while (row != NULL && visible(scan->tables, row) == NULL);
    return unpack(scan->table, row, scan->arena);
}
