/* SPDX-License-Identifier: Apache-2.0 */
/* Writes and reads one entry of a journal. */
#include "nodes/broker/topics/journal_entry.h"

#include <string.h>

#include "nodes/hash.h"

typedef struct Header {
    char magic[4];
    uint32_t size;
    uint64_t checksum, number, committed, end, synced;
} Header;

G_STATIC_ASSERT(sizeof(Header) == JOURNAL_ENTRY_HEADER);

static const char magic[4] = {'S', 'B', 'J', '1'};

static uint64_t
checksum(const JournalEntry *entry, const uint8_t *head)
{
    Slice frames = entry->record.frames;
    size_t from = offsetof(Header, number);
    uint64_t seed = (entry->place.segment << 32) + entry->place.position;

    seed =
        hash_bytes(head + from, entry->place.size - frames.size - from, seed);
    return GUINT64_TO_LE(hash_bytes(frames.data, frames.size, seed));
}

size_t
journal_entry_head(JournalEntry *entry, uint8_t out[JOURNAL_ENTRY_HEAD_MAX])
{
    Header header = {.number = GUINT64_TO_LE(entry->number),
                     .committed = GUINT64_TO_LE(entry->committed),
                     .end = GUINT64_TO_LE(entry->end),
                     .synced = GUINT64_TO_LE(entry->synced)};
    size_t size =
        sizeof header + topic_record_head(&entry->record, out + sizeof header);

    entry->place.size = size + entry->record.frames.size;
    memcpy(header.magic, magic, sizeof magic);
    header.size = GUINT32_TO_LE((uint32_t)entry->place.size);
    memcpy(out, &header, sizeof header);
    header.checksum = checksum(entry, out);
    memcpy(out, &header, sizeof header);
    return size;
}

bool
journal_entry_read(Slice bytes, uint64_t segment, uint64_t position,
                   JournalEntry *entry)
{
    Header header;
    size_t size;

    if (bytes.size < sizeof header) {
        return false;
    }
    memcpy(&header, bytes.data, sizeof header);
    size = GUINT32_FROM_LE(header.size);
    if (memcmp(header.magic, magic, sizeof magic) != 0 ||
        size < sizeof header || size > bytes.size) {
        return false;
    }
    *entry = (JournalEntry){.number = GUINT64_FROM_LE(header.number),
                            .committed = GUINT64_FROM_LE(header.committed),
                            .end = GUINT64_FROM_LE(header.end),
                            .synced = GUINT64_FROM_LE(header.synced),
                            .place = {segment, position, size}};
    return (size == sizeof header ||
            topic_record_read(
                slice_sub(bytes, sizeof header, size - sizeof header),
                &entry->record)) &&
           header.checksum == checksum(entry, bytes.data);
}

bool
journal_entry_find(Slice file, uint64_t segment, uint64_t position,
                   JournalEntry *entry)
{
    const uint8_t *at;

    while (position < file.size &&
           (at = memmem(file.data + position, file.size - position, magic,
                        sizeof magic)) != NULL) {
        position = (uint64_t)(at - file.data);
        if (journal_entry_read(slice_sub(file, position, SIZE_MAX), segment,
                               position, entry)) {
            return true;
        }
        position++;
    }
    return false;
}
