/* SPDX-License-Identifier: Apache-2.0 */
/* Ordered tables whose rows are messages of protobuf-c, with secondary indexes.
 * Changes can be undone. The digest is kept up to date, and a snapshot costs
 * nothing until it is read.
 *
 * A LIST OF FIELDS has up to four names with blanks between them: "type time".
 * The fields are integers, booleans, enums, strings or bytes. Numbers are
 * ordered by value, strings by their bytes. An index is ordered by its fields
 * and then by the key.
 *
 * One field of an index may be repeated, or a map. The row then has one entry
 * for each different item.
 *
 * Rows and keys that the caller passes may be literals: see arena_complete().
 * Rows that it gets are copies in its arena. */
#ifndef SEEDBED_TABLES_H
#define SEEDBED_TABLES_H

#include "nodes/tables/arena.h"

#define TABLE_INDEXES_MAX 5u

typedef struct TableShape {
    const char *name; /* in snapshots */
    const ProtobufCMessageDescriptor *row;
    const char *key;                        /* a list of fields */
    const char *indexes[TABLE_INDEXES_MAX]; /* lists of fields, or NULL */
    /* NULL, or a uint64 field with a deadline. It has an index, too, which
     * leaves out the rows where it is 0. */
    const char *expires;
} TableShape;

typedef struct Tables Tables;
typedef struct TableScan TableScan;
typedef struct TablesSnapshot TablesSnapshot;

/* Returns @count empty tables, numbered from 0. The array @shapes is copied,
 * its strings are not. On a mistake in them, returns NULL with one line in
 * @error. */
Tables *tables_new(const TableShape *shapes, unsigned count, char *error,
                   size_t error_size);
void tables_free(Tables *tables);

/* Returns the row that has the key of the row @key, or NULL. */
void *tables_get(Tables *tables, unsigned table, void *key, Arena *arena);
/* Adds @row, or replaces the one with its key. */
void tables_put(Tables *tables, unsigned table, void *row);
/* As tables_put(). A new row belongs to @owner, and one that replaces another
 * to the owner of that. The owner 0 is nobody. Snapshots have no owners. */
void tables_put_for(Tables *tables, unsigned table, void *row, uint64_t owner);
/* From now on, the rows of owners other than @viewer seem to be missing, except
 * in counts and sizes. The viewer 0 sees all. Returns how often a row was
 * hidden since the last call. */
uint64_t tables_view(Tables *tables, uint64_t viewer);
/* Returns false if there was no row with the key of the row @key. */
bool tables_remove(Tables *tables, unsigned table, void *key);
uint64_t tables_count(const Tables *tables, unsigned table);
/* Returns the earliest deadline of a row, or SIM_NEVER. This is cheap. */
SimTime tables_deadline(const Tables *tables, unsigned table);

/* Begins a walk over the rows whose fields in the list @where are equal to
 * those of the row @values; of a repeated field, its first item counts. The key
 * or else an index has to begin with these fields; the first such one gives the
 * order. The fields of the key may follow those of an index. "" means all rows.
 *
 * With ">=" after the last field, as in "type time>=", its value is where the
 * walk begins. With "<=", the walk begins there and goes backwards.
 *
 * The result is in @arena. The table may change during the walk: it goes on
 * behind the position of the last row. */
TableScan *tables_scan(Tables *tables, unsigned table, const char *where,
                       void *values, Arena *arena);
/* Begins a walk over the rows behind the key of the row @key. If that is NULL,
 * over all rows. */
TableScan *tables_scan_after(Tables *tables, unsigned table, void *key,
                             Arena *arena);
/* Returns the next row, or NULL. */
void *tables_next(TableScan *scan);

/* tables_undo() takes back all changes since tables_mark() returned @mark.
 * tables_commit() makes the changes final, and all marks invalid. The mark is 0
 * only if there is no change to commit. */
size_t tables_mark(const Tables *tables);
void tables_undo(Tables *tables, size_t mark);
void tables_commit(Tables *tables);
/* Finds the first change of @table since the mark *@place, and moves that
 * behind it. Gives the row before and after it, of which one may be NULL.
 * Returns false if there is none. */
bool tables_next_change(Tables *tables, unsigned table, size_t *place,
                        void *rows[2], Arena *arena);

/* Returns a hash of all rows. It does not depend on how they got there, nor on
 * empty tables or indexes. */
uint64_t tables_digest(const Tables *tables);
/* Returns an estimate of the memory of @table in bytes. It depends only on the
 * rows, and is the same on all machines. */
uint64_t tables_bytes(const Tables *tables, unsigned table);
/* Returns the size of its packed rows. */
uint64_t tables_row_bytes(const Tables *tables, unsigned table);
/* Compares @table in two sets with the same shapes. Returns NULL if both are
 * equal, and else "rows", or the list of fields of an index that differs. */
const char *tables_compare(const Tables *one, const Tables *other,
                           unsigned table);

/* As Service.freeze() and the functions after it, in nodes/service/service.h.
 * There must be no change to commit. A snapshot may outlive its tables. It has
 * only rows, by the names of their tables. So a later program may have more
 * tables, other indexes, and new fields in its rows. If tables_restore() fails,
 * the rows stay as they were. */
TablesSnapshot *tables_snapshot(Tables *tables);
size_t tables_snapshot_read(TablesSnapshot *snapshot, uint8_t *out,
                            size_t size);
void tables_snapshot_free(TablesSnapshot *snapshot);
bool tables_restore(Tables *tables, Slice bytes);

#endif
