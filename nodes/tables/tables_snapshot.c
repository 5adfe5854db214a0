/* SPDX-License-Identifier: Apache-2.0 */
/* Writes tables as a snapshot, reads one, and compares the result. */
#include "nodes/packed.h"
#include "nodes/tables/tables_private.h"

/* A snapshot has the name and then the rows of each table that has rows. It
 * ends with the digest. These are numbers of fields in the protobuf format. */
enum { FIELD_NAME = 1, FIELD_ROW, FIELD_DIGEST };

struct TablesSnapshot {
    uint64_t digest;
    GString *field; /* the bytes that come next, from `offset` on */
    size_t offset;
    unsigned table, count;
    BtreeItem next; /* the next row of that table, unless its leaf is NULL */
    struct {
        char *name;
        Btree rows;
    } tables[];
};

TablesSnapshot *
tables_snapshot(Tables *tables)
{
    TablesSnapshot *snapshot = g_malloc0(
        sizeof *snapshot + tables->count * sizeof snapshot->tables[0]);

    g_assert(tables_mark(tables) == 0);
    snapshot->digest = tables->digest;
    snapshot->field = g_string_new(NULL);
    for (unsigned i = 0; i < tables->count; i++) {
        const Table *table = &tables->tables[i];

        if (tables_count(tables, i) > 0) {
            snapshot->tables[snapshot->count].name =
                g_strdup(table->shape.name);
            snapshot->tables[snapshot->count++].rows =
                btree_copy(table->content.trees);
        }
    }
    return snapshot;
}

static void
set_field(TablesSnapshot *snapshot, uint32_t number, Slice bytes)
{
    uint8_t head[16];

    g_string_truncate(snapshot->field, 0);
    g_string_append_len(snapshot->field, (char *)head,
                        packed_put_length(head, number, bytes.size) - head);
    g_string_append_len(snapshot->field, (const char *)bytes.data,
                        (gssize)bytes.size);
    snapshot->offset = 0;
}

/* Returns false at the end of the snapshot. */
static bool
next_field(TablesSnapshot *snapshot)
{
    uint64_t digest = GUINT64_TO_LE(snapshot->digest);
    BtreeItem *next = &snapshot->next;
    unsigned table = snapshot->table;

    if (table > snapshot->count) {
        return false;
    }
    if (table == snapshot->count) {
        set_field(snapshot, FIELD_DIGEST, slice_of(&digest, sizeof digest));
        snapshot->table++;
    } else if (next->leaf == NULL) {
        set_field(snapshot, FIELD_NAME,
                  slice_text(snapshot->tables[table].name));
        btree_find(&snapshot->tables[table].rows, slice_text(""), BTREE_FROM,
                   next);
    } else {
        set_field(snapshot, FIELD_ROW, slice_bytes(next->value));
        if (!btree_step(&snapshot->tables[table].rows, false, next)) {
            next->leaf = NULL;
            snapshot->table++;
        }
    }
    return true;
}

size_t
tables_snapshot_read(TablesSnapshot *snapshot, uint8_t *out, size_t size)
{
    const GString *field = snapshot->field;
    size_t done = 0;

    while (done < size &&
           (snapshot->offset < field->len || next_field(snapshot))) {
        size_t count = MIN(size - done, field->len - snapshot->offset);

        memcpy(out + done, field->str + snapshot->offset, count);
        snapshot->offset += count;
        done += count;
    }
    return done;
}

void
tables_snapshot_free(TablesSnapshot *snapshot)
{
    for (unsigned i = 0; i < snapshot->count; i++) {
        g_free(snapshot->tables[i].name);
        btree_clear(&snapshot->tables[i].rows);
    }
    g_string_free(snapshot->field, true);
    g_free(snapshot);
}

/* Fills empty @tables. Returns false if @bytes are damaged. */
static bool
load(Tables *tables, Slice bytes)
{
    PackedReader reader = packed_reader(bytes);
    Table *table = NULL;

    for (;;) {
        uint32_t tag = packed_get_tag(&reader);
        Slice field = packed_get_bytes(&reader);
        uint64_t digest = GUINT64_TO_LE(tables->digest);
        Bytes *packed;
        void *row;

        if (reader.bad) {
            return false;
        }
        if (tag == PACKED_TAG(FIELD_NAME, PACKED_BYTES) &&
            (table = tables_named(tables, field)) != NULL) {
            continue;
        }
        if (tag != PACKED_TAG(FIELD_ROW, PACKED_BYTES) || table == NULL) {
            return tag == PACKED_TAG(FIELD_DIGEST, PACKED_BYTES) &&
                   reader.at == reader.end && field.size == sizeof digest &&
                   memcmp(field.data, &digest, sizeof digest) == 0;
        }
        row = arena_unpack(&tables->arena, table->shape.row, field);
        if (row == NULL) {
            return false;
        }
        packed = bytes_copy(field.data, field.size);
        ROW_OWNER(packed) = 0;
        /* If two rows have one key, the digest will be wrong. */
        bytes_unref(tables_store(tables, table, row, packed));
    }
}

bool
tables_restore(Tables *tables, Slice bytes)
{
    Content *old = g_new(Content, tables->count);
    uint64_t old_digest = tables->digest;
    bool loaded;

    tables_commit(tables);
    tables->digest = 0;
    tables->version++;
    for (unsigned i = 0; i < tables->count; i++) {
        old[i] = tables->tables[i].content;
        tables->tables[i].content = (Content){0};
    }
    loaded = load(tables, bytes);
    for (unsigned i = 0; i < tables->count; i++) {
        tables_clear_content(loaded ? &old[i] : &tables->tables[i].content);
        if (!loaded) {
            tables->tables[i].content = old[i];
        }
    }
    tables->digest = loaded ? tables->digest : old_digest;
    g_free(old);
    return loaded;
}

static bool
same_bytes(Slice one, Slice other)
{
    return one.size == other.size &&
           (one.size == 0 || memcmp(one.data, other.data, one.size) == 0);
}

static bool
same_tree(const Btree *one, const Btree *other)
{
    BtreeItem a, b;
    bool more = btree_find(one, slice_text(""), BTREE_FROM, &a);

    if (more != btree_find(other, slice_text(""), BTREE_FROM, &b)) {
        return false;
    }
    while (more) {
        if (!same_bytes(a.key, b.key) ||
            (a.value != NULL &&
             !same_bytes(slice_bytes(a.value), slice_bytes(b.value)))) {
            return false;
        }
        more = btree_step(one, false, &a);
        if (more != btree_step(other, false, &b)) {
            return false;
        }
    }
    return one->count == other->count && one->key_bytes == other->key_bytes;
}

const char *
tables_compare(const Tables *one, const Tables *other, unsigned table)
{
    const Table *a, *b;

    g_assert(table < one->count && one->count == other->count);
    a = &one->tables[table];
    b = &other->tables[table];
    for (unsigned i = 0; i < a->order_count; i++) {
        if (!same_tree(&a->content.trees[i], &b->content.trees[i])) {
            return i == 0 ? "rows" : a->lists[i];
        }
    }
    return a->content.row_bytes != b->content.row_bytes ? "rows"
           : a->content.deadline != b->content.deadline ? a->shape.expires
                                                        : NULL;
}
