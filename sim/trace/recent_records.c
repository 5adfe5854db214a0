/* SPDX-License-Identifier: Apache-2.0 */
/* Records are compressed and forgotten in blocks. In a block, each record has
 * its size as a uint32_t, and then its encoding. */
#include "sim/trace/recent_records.h"

#include <string.h>
#include <zstd.h>

#include "sim/trace/trace_record.h"

#define BLOCK_SIZE (256u << 10)
#define LEVEL      (-1)

typedef struct Block {
    SimTime last_at;
    size_t size, packed_size;
    uint8_t packed[];
} Block;

struct RecentRecords {
    GQueue blocks; /* the oldest first */
    size_t room, used;
    GByteArray *open; /* the records after the last block */
    SimTime last_at;
    SimTime complete_from; /* no record is forgotten from this time on */
    ZSTD_CCtx *zstd;
};

static void close_block(RecentRecords *recent);

void
recent_records_add(RecentRecords *recent, const Record *record)
{
    unsigned begin = recent->open->len;
    uint32_t size;

    g_byte_array_set_size(recent->open, begin + (unsigned)sizeof(size));
    trace_record_encode_brief(recent->open, record);
    size = recent->open->len - begin - (unsigned)sizeof(size);
    memcpy(recent->open->data + begin, &size, sizeof(size));
    recent->last_at = event_at(record->event);
    if (recent->open->len < BLOCK_SIZE) {
        return;
    }
    close_block(recent);
    while (recent->used > recent->room && recent->blocks.length > 1) {
        g_autofree Block *oldest = g_queue_pop_head(&recent->blocks);

        recent->used -= oldest->packed_size;
        recent->complete_from = oldest->last_at + 1;
    }
}

static void
close_block(RecentRecords *recent)
{
    size_t size = recent->open->len, bound = ZSTD_compressBound(size);
    Block *block = g_malloc(sizeof(*block) + bound);

    block->last_at = recent->last_at;
    block->size = size;
    block->packed_size = ZSTD_compressCCtx(recent->zstd, block->packed, bound,
                                           recent->open->data, size, LEVEL);
    g_assert(!ZSTD_isError(block->packed_size));
    recent->used += block->packed_size;
    g_queue_push_tail(&recent->blocks,
                      g_realloc(block, sizeof(*block) + block->packed_size));
    g_byte_array_set_size(recent->open, 0);
}

bool
recent_records_reach(const RecentRecords *recent, SimTime at)
{
    return at >= recent->complete_from;
}

void
recent_records_each(RecentRecords *recent, SimTime from,
                    bool (*see)(void *user, const Record *record), void *user)
{
    TraceRecordBuffer *buffer = trace_record_buffer_new();
    bool more = true;

    close_block(recent);
    for (GList *at = recent->blocks.head; more && at != NULL; at = at->next) {
        const Block *block = at->data;
        g_autofree uint8_t *bytes = NULL;
        size_t end;

        if (block->last_at < from) {
            continue;
        }
        bytes = g_malloc(block->size);
        end = ZSTD_decompress(bytes, block->size, block->packed,
                              block->packed_size);
        g_assert(end == block->size);
        for (size_t next = 0; more && next < end;) {
            const Record *record;
            uint32_t size;

            memcpy(&size, bytes + next, sizeof(size));
            next += sizeof(size);
            record = trace_record_decode_brief(buffer, bytes + next, size);
            g_assert(record != NULL);
            next += size;
            more = event_at(record->event) < from || see(user, record);
        }
    }
    trace_record_buffer_free(buffer);
}

RecentRecords *
recent_records_new(size_t room)
{
    RecentRecords *recent = g_new0(RecentRecords, 1);

    recent->room = room;
    recent->open = g_byte_array_new();
    recent->zstd = ZSTD_createCCtx();
    g_assert(recent->zstd != NULL);
    return recent;
}

void
recent_records_free(RecentRecords *recent)
{
    if (recent != NULL) {
        g_queue_clear_full(&recent->blocks, g_free);
        g_byte_array_unref(recent->open);
        ZSTD_freeCCtx(recent->zstd);
        g_free(recent);
    }
}
