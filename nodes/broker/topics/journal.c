/* SPDX-License-Identifier: Apache-2.0 */
/* Writes and syncs the records of a journal, and changes its segments. */
#include "nodes/broker/topics/journal.h"

#include <errno.h>
#include <inttypes.h>

#define RETRY_PAUSE (250 * SIM_MS)
/* Smaller frames are copied, so that a WRITE has few parts. */
#define COPY_MAX 4096u

Journal *
journal_new(JournalShelf *shelf, uint64_t number, bool scratch)
{
    Journal *journal = g_new0(Journal, 1);

    journal->shelf = shelf;
    journal->number = number;
    journal->scratch = scratch;
    if (scratch) {
        SOMETIMES(shelf->turn->fx, BROKER_SPILLED);
    }
    shelf->last_number = MAX(shelf->last_number, journal->number);
    return journal;
}

static void
free_entry(void *item)
{
    JournalEntry *entry = item;

    slice_drop(&entry->record.group);
    slice_drop(&entry->record.frames);
    g_free(entry);
}

void
journal_free(Journal *journal)
{
    LADDER_EACH (node, journal->shelf->requests) {
        JournalRequest *request = ladder_item(node);

        if (request->journal == journal) {
            request->journal = NULL;
        }
    }
    journal->shelf->failing -= journal->error != 0;
    g_queue_clear_full(&journal->pending, free_entry);
    g_queue_clear_full(&journal->segments, g_free);
    g_free(journal);
}

const char *
journal_error_text(int error)
{
    return error == ENOSPC || error == EDQUOT ? "the disk is full"
           : error == EFBIG                   ? "the file is too large"
           : error == ENOENT                  ? "the file was removed"
                                              : "the disk has failed";
}

/* ---- segments ---- */

/* Writes @number with at least @width digits before @end, and returns its
 * beginning. Every write needs a file's name, and printf() is slow. */
static char *
prepend_number(char *end, uint64_t number, int width)
{
    for (; width > 0 || number > 0; width--, number /= 10) {
        *--end = (char)('0' + number % 10);
    }
    return end;
}

const char *
journal_file(const Journal *journal, uint64_t segment)
{
    Slice prefix =
        slice_text(journal->scratch ? JOURNAL_SCRATCH_PREFIX : JOURNAL_PREFIX);
    size_t size = prefix.size + 2 * sizeof "18446744073709551615";
    char *name = (char *)effects_alloc(journal->shelf->turn->fx, size) + size;

    *--name = '\0';
    name = prepend_number(name, segment, 12);
    *--name = '-';
    name = prepend_number(name, journal->number, 8);
    return memcpy(name - prefix.size, prefix.data, prefix.size);
}

JournalSegment *
journal_add_segment(Journal *journal, uint64_t number)
{
    JournalSegment *segment = g_new0(JournalSegment, 1);

    segment->number = journal->last_segment = number;
    g_queue_push_tail(&journal->segments, segment);
    return segment;
}

static JournalSegment *
newest(const Journal *journal)
{
    return journal->segments.tail->data;
}

static void
remove_segment(Journal *journal, JournalSegment *segment)
{
    effects_remove(journal->shelf->turn->fx,
                   journal_file(journal, segment->number));
    g_queue_remove(&journal->segments, segment);
    g_free(segment);
}

void
journal_remove(Journal *journal)
{
    while (journal->segments.length > 0) {
        remove_segment(journal, g_queue_peek_head(&journal->segments));
    }
    journal_free(journal);
}

void
journal_note_batch(JournalSegment *segment, const TopicRecord *record)
{
    if (record->kind == TOPIC_BATCH) {
        segment->first = segment->end == 0 ? record->offset : segment->first;
        segment->end = record->offset + record->count;
    }
}

static bool
has_messages(const Journal *journal, const JournalSegment *segment)
{
    const TopicBatch *batch = topic_batch(journal->topic, segment->first);

    return batch != NULL && batch->offset < segment->end;
}

/* Older segments may go once the description in the newest is durable. */
static void
remove_unused(Journal *journal)
{
    GList *at = journal->segments.head;

    while (journal->open &&
           (journal->synced > 0 || BUG(BROKER_SEGMENT_REMOVED_EARLY)) &&
           at != journal->segments.tail) {
        JournalSegment *segment = at->data;

        at = at->next;
        if (!has_messages(journal, segment)) {
            remove_segment(journal, segment);
            SOMETIMES(journal->shelf->turn->fx, BROKER_FILE_REMOVED);
        } else if (!journal->shelf->turn->thorough) {
            break;
        }
    }
}

bool
journal_is_used(const Journal *journal)
{
    const JournalEntry *last =
        journal->pending.tail != NULL ? journal->pending.tail->data : NULL;
    uint64_t end = last != NULL ? last->record.offset + last->record.count : 0;

    for (GList *at = journal->segments.head; at != NULL; at = at->next) {
        end = MAX(end, ((const JournalSegment *)at->data)->end);
    }
    return end > journal->topic->first;
}

uint64_t
journal_size(const Journal *journal)
{
    uint64_t size = 0;

    for (GList *at = journal->segments.head; at != NULL; at = at->next) {
        size += ((const JournalSegment *)at->data)->size;
    }
    return size;
}

/* ---- pending records ---- */

void
journal_push(Journal *journal, const JournalEntry *entry)
{
    JournalEntry *copy = g_memdup2(entry, sizeof *entry);
    TopicRecord *record = &copy->record;

    record->topic = slice_text(journal->topic->name);
    record->group = slice_keep(record->group);
    record->frames = slice_keep(record->frames);
    g_queue_push_tail(&journal->pending, copy);
    journal->pending_size += TOPIC_OVERHEAD + record->frames.size;
    journal->appended = entry->number;
    journal->purged |= topic_record_purges(record);
}

void
journal_append(Journal *journal, const TopicRecord *record)
{
    journal_push(journal, &(JournalEntry){.number = journal->appended + 1,
                                          .record = *record});
    if (journal->unwritten == NULL) {
        journal->unwritten = journal->pending.tail;
    }
}

void
journal_commit(Journal *journal, uint64_t number)
{
    JournalEntry *entry;

    while ((entry = g_queue_peek_head(&journal->pending)) != NULL &&
           entry->number <= number) {
        g_queue_pop_head(&journal->pending);
        journal->pending_size -= TOPIC_OVERHEAD + entry->record.frames.size;
        if (!journal->scratch) {
            journal->shelf->apply(journal->owner, &entry->record);
        }
        topic_place(journal->topic, &entry->record, entry->place);
        free_entry(entry);
        journal->marked = false;
    }
    journal->committed = MAX(journal->committed, number);
    journal->written = MAX(journal->written, number);
    journal->appended = MAX(journal->appended, number);
    g_assert((journal->pending.length == 0) == (journal->pending_size == 0));
}

/* ---- answers of the disk ---- */

Token
journal_request(JournalRequest request)
{
    JournalShelf *shelf = request.journal->shelf;

    request.token = ++*shelf->turn->last_token;
    ladder_add(shelf->requests, &request, sizeof request);
    return request.token;
}

bool
journal_answer(JournalShelf *shelf, const Input *input, void **owner)
{
    bool read = input->kind == INPUT_READ;
    JournalRequest *request = ladder_find(
        shelf->requests, read ? input->read.token : input->synced.token);

    *owner = NULL;
    if (request == NULL) {
        return false;
    }
    if (request->journal != NULL) {
        request->done(request, read ? input->read.error : input->synced.error,
                      read ? input->read.bytes : slice_of(NULL, 0));
        *owner = request->journal->owner;
    }
    g_tree_remove(shelf->requests, request);
    return true;
}

static void
on_synced(const JournalRequest *request, int error, Slice bytes)
{
    Journal *journal = request->journal;
    Turn *turn = journal->shelf->turn;

    (void)bytes;
    g_assert(journal->syncing && journal->open);
    g_assert(request->place.size <= newest(journal)->size);
    g_assert(journal->error == 0 || journal->shelf->failing > 0);
    if (error != 0 && journal->error == 0) {
        TURN_LOG(turn, ERROR, "topic %s: cannot write %s: %s; trying again",
                 journal->topic->name,
                 journal_file(journal, journal->last_segment),
                 journal_error_text(error));
    } else if (error == 0 && journal->error != 0) {
        TURN_LOG(turn, INFO, "topic %s: the disk works again",
                 journal->topic->name);
    }
    journal->syncing = false;
    journal->shelf->failing -= journal->error != 0;
    journal->shelf->failing += error != 0;
    journal->error = error;
    if (error == 0) {
        newest(journal)->needed = true;
        journal->synced = request->place.size;
        journal_commit(journal, request->to);
        return;
    }
    journal->open = false;
    journal->write_at = turn->now + RETRY_PAUSE;
    SOMETIMES(turn->fx, BROKER_SYNC_FAILED);
    if (!newest(journal)->needed) {
        remove_segment(journal, newest(journal));
    }
}

/* A WRITE has reached the operating system if a READ returns its last byte.
 * That counts only if all earlier ones have, too. */
static void
on_written(const JournalRequest *request, int error, Slice bytes)
{
    Journal *journal = request->journal;

    if (error == 0 && bytes.size == 1 && journal->open &&
        request->place.segment == journal->last_segment &&
        request->place.position <= MAX(journal->seen, journal->synced)) {
        newest(journal)->needed = true;
        journal->seen = request->place.position + request->place.size;
        journal->written = MAX(journal->written, request->to);
    }
}

/* ---- writing ---- */

/* One WRITE at the end of the newest segment. */
typedef struct Write {
    Journal *journal;
    GArray *parts;     /* Slice */
    GByteArray *small; /* the next part */
} Write;

static void
add_part(Write *write, Slice bytes)
{
    if (bytes.size > 0) {
        bytes = turn_keep(write->journal->shelf->turn, bytes);
        g_array_append_val(write->parts, bytes);
    }
}

static void
put(Write *write, JournalEntry *entry)
{
    Journal *journal = write->journal;
    JournalSegment *segment = newest(journal);
    const TopicRecord *record = &entry->record;
    uint8_t head[JOURNAL_ENTRY_HEAD_MAX];

    entry->committed = journal->committed;
    entry->end = journal->topic->end;
    entry->synced = journal->synced;
    entry->place = (TopicPlace){segment->number, segment->size, 0};
    g_byte_array_append(write->small, head,
                        (guint)journal_entry_head(entry, head));
    if (record->frames.size <= COPY_MAX) {
        g_byte_array_append(write->small, record->frames.data,
                            (guint)record->frames.size);
    } else {
        add_part(write, slice_of(write->small->data, write->small->len));
        add_part(write, record->frames);
        g_byte_array_set_size(write->small, 0);
    }
    segment->size += entry->place.size;
    journal_note_batch(segment, record);
    journal->marked = true;
}

static void
put_unnumbered(void *write, const TopicRecord *record)
{
    put(write, &(JournalEntry){.record = *record});
}

/* Writes the unwritten records, or else a mark. Records on which a whole group
 * depends are written twice, so that it survives damage. */
static void
write_entries(Journal *journal)
{
    Effects *fx = journal->shelf->turn->fx;
    g_autoptr(GArray) parts = g_array_new(false, false, sizeof(Slice));
    g_autoptr(GByteArray) small = g_byte_array_new();
    Write write = {journal, parts, small};
    JournalSegment *segment = newest(journal);
    const char *file = journal_file(journal, segment->number);
    TopicPlace place = {segment->number, segment->size, 0};
    uint64_t last = journal->unwritten != NULL ? journal->appended : 0;

    g_assert(journal->open && journal->synced <= segment->size);
    if (segment->size == 0 && !journal->scratch) {
        topic_describe(journal->topic, put_unnumbered, &write);
        topic_describe(journal->topic, put_unnumbered, &write);
        journal->preface = segment->size;
    }
    if (journal->unwritten == NULL) {
        put_unnumbered(&write, &(TopicRecord){.kind = 0});
    }
    for (GList *at = g_steal_pointer(&journal->unwritten); at != NULL;
         at = at->next) {
        JournalEntry *entry = at->data;

        put(&write, entry);
        if (entry->record.kind == TOPIC_GROUP ||
            entry->record.kind == TOPIC_DELETE) {
            put(&write, entry);
        }
    }
    add_part(&write, slice_of(small->data, small->len));
    effects_write(fx, file, place.position, &g_array_index(parts, Slice, 0),
                  parts->len);
    if (journal->urgent > 0 && journal->error == 0) {
        place.size = segment->size - place.position;
        effects_read(fx,
                     journal_request((JournalRequest){.journal = journal,
                                                      .done = on_written,
                                                      .to = last,
                                                      .place = place}),
                     file, segment->size - 1, 1);
    }
}

/* A segment whose messages are all gone ends early, to free the disk. */
static bool
is_complete(const Journal *journal, uint64_t segment_size)
{
    const JournalSegment *segment = newest(journal);
    bool spent = segment->end > 0 && segment->end <= journal->topic->first;

    return segment->size - journal->preface >=
           MAX(spent ? segment_size / 16 : segment_size, 2 * journal->preface);
}

void
journal_flush(Journal *journal, uint64_t segment_size)
{
    Turn *turn = journal->shelf->turn;
    const char *files[2];
    unsigned count = 0;

    remove_unused(journal);
    if (journal->syncing) {
        if (journal->unwritten != NULL && journal->urgent > journal->written) {
            write_entries(journal);
        }
        return;
    }
    if (turn->now < journal->write_at ||
        (!journal->open && journal->pending.length == 0 &&
         journal->error == 0 && !journal->purged)) {
        return;
    }
    if (journal->open &&
        (journal->purged || is_complete(journal, segment_size))) {
        journal->unwritten = NULL;
        write_entries(journal);
        files[count++] = journal_file(journal, journal->last_segment);
        journal->open = false;
    }
    if (!journal->open) {
        journal_add_segment(journal, journal->last_segment + 1);
        journal->open = true;
        journal->marked = journal->purged = false;
        journal->synced = journal->seen = 0;
        journal->unwritten = journal->pending.head;
    }
    if (journal->unwritten != NULL || !journal->marked) {
        write_entries(journal);
    }
    /* A SYNC of only a mark would delay the next message. */
    if (journal->pending.length > 0 || journal->synced == 0 ||
        (turn->thorough && !journal_is_quiet(journal))) {
        files[count++] = journal_file(journal, journal->last_segment);
        journal->syncing = true;
        effects_sync(turn->fx,
                     journal_request(
                         (JournalRequest){.journal = journal,
                                          .done = on_synced,
                                          .to = journal->appended,
                                          .place.size = newest(journal)->size}),
                     files, count);
    }
}

bool
journal_is_quiet(const Journal *journal)
{
    return !journal->open || journal->synced == newest(journal)->size;
}
