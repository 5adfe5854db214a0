/* SPDX-License-Identifier: Apache-2.0 */
/* Tells damage from unfinished writes, and applies the records of a file. */
#include "nodes/broker/topics/journal_recovery.h"

#include <inttypes.h>
#include <string.h>

/* The disk may fail for a moment. After so many READs the broker gives up. */
#define FAILURES_MAX 60u

/* Returns false if @name is not one that journal_file() gives. */
static bool
parse_name(const char *name, uint64_t *number, uint64_t *segment)
{
    g_auto(GStrv) words = g_strsplit(name, "-", 3);

    return g_str_has_prefix(name, JOURNAL_PREFIX) &&
           g_strv_length(words) == 3 && strlen(words[1]) == 8 &&
           strlen(words[2]) == 12 &&
           g_ascii_string_to_unsigned(words[1], 10, 0, UINT64_MAX, number,
                                      NULL) &&
           g_ascii_string_to_unsigned(words[2], 10, 1, UINT64_MAX, segment,
                                      NULL);
}

static void
read_next(JournalRecovery *recovery)
{
    const FileInfo *file = g_queue_peek_head(&recovery->files);
    Turn *turn = recovery->shelf->turn;

    if (file != NULL) {
        effects_read(turn->fx, ++*turn->last_token, file->name, 0,
                     MAX(file->size, 1));
    }
}

void
journal_recovery_begin(JournalRecovery *recovery, const Input *start)
{
    for (unsigned i = 0; i < start->start.file_count; i++) {
        const FileInfo *file = &start->start.files[i];
        uint64_t number, segment;

        if (g_str_has_prefix(file->name, JOURNAL_SCRATCH_PREFIX)) {
            effects_remove(recovery->shelf->turn->fx, file->name);
        } else if (parse_name(file->name, &number, &segment)) {
            g_queue_push_tail(&recovery->files, g_memdup2(file, sizeof *file));
            recovery->shelf->last_number = number;
            if (number == JOURNAL_INTERNAL) {
                recovery->shelf->internal_segment = segment;
            }
        }
    }
    read_next(recovery);
}

void
journal_recovery_retry(JournalRecovery *recovery)
{
    if (recovery->failed) {
        recovery->failed = false;
        read_next(recovery);
    }
}

void
journal_recovery_clear(JournalRecovery *recovery)
{
    g_queue_clear_full(&recovery->files, g_free);
}

static uint64_t
end_of(const JournalEntry *entry)
{
    return entry->place.position + entry->place.size;
}

/* Returns true if an entry from @entry on says that @position was durable. */
static bool
was_synced(Slice file, JournalEntry entry, uint64_t position)
{
    while (entry.synced <= position) {
        if (!journal_entry_find(file, entry.place.segment, end_of(&entry),
                                &entry)) {
            return false;
        }
    }
    return true;
}

/* A pending record was written again. Only the new copy may be durable. */
static void
move(Journal *journal, const JournalEntry *entry)
{
    GList *at = journal->unwritten;

    if (at == NULL || ((JournalEntry *)at->data)->number > entry->number) {
        at = journal->pending.head;
    }
    for (; at != NULL; at = at->next) {
        JournalEntry *pending = at->data;

        if (pending->number == entry->number) {
            pending->place = entry->place;
            break;
        }
    }
    journal->unwritten = at; /* the next search begins here */
}

/* Evicts each batch at once, so that the next one reuses its memory. Thousands
 * at a time made malloc() take a third of a start. */
static void
commit(Journal *journal, uint64_t number)
{
    journal->unwritten = NULL;
    while (journal->committed < number) {
        const JournalEntry *next = g_queue_peek_head(&journal->pending);

        journal_commit(journal,
                       next != NULL ? MIN(next->number, number) : number);
        topic_evict(journal->topic->memory, 0);
    }
}

/* Retention has removed the segments before @entry. They may have deleted
 * groups, so only the next description counts. */
static void
bridge(Journal *journal, const JournalEntry *entry)
{
    if (entry->committed > journal->appended) {
        journal->unwritten = NULL;
        journal_commit(journal, entry->committed);
        topic_forget_clients(journal->topic);
    }
}

static void
take(Journal *journal, JournalSegment *segment, const JournalEntry *entry)
{
    const TopicRecord *record = &entry->record;

    if (entry->committed > journal->appended && journal->topic->recorded &&
        journal->damaged == 0) {
        journal->damaged++;
        TURN_LOG(journal->shelf->turn, ERROR,
                 "topic %s: %" PRIu64
                 " records before %s are damaged or missing",
                 journal->topic->name, entry->committed - journal->appended,
                 journal_file(journal, segment->number));
    }
    if (entry->committed > journal->committed) {
        commit(journal, entry->committed);
    }
    /* The offsets of a damaged batch must not be given again. */
    journal->topic->end = MAX(journal->topic->end, entry->end);
    if (record->kind == 0) {
        return;
    }
    if (entry->number == 0) {
        topic_apply(journal->topic, record);
    } else if (entry->number > journal->appended) {
        journal_push(journal, entry);
        /* Older releases gave the offsets again that salvage() keeps. */
        if (record->kind == TOPIC_BATCH) {
            journal->topic->end = MIN(journal->topic->end, record->offset);
        }
    } else {
        move(journal, entry);
    }
    journal_note_batch(segment, record);
}

/* Reads the entries behind an unfinished write, from @entry on. Skips their
 * numbered records, but applies descriptions and the topic's end: damage may
 * have hit the earlier entries that had them. */
static void
salvage(Journal *journal, JournalSegment *segment, Slice file,
        JournalEntry entry)
{
    do {
        entry.committed = MIN(entry.committed, journal->appended);
        if (entry.number != 0) {
            entry.record.kind = 0;
        }
        take(journal, segment, &entry);
    } while (journal_entry_find(file, segment->number, end_of(&entry), &entry));
}

/* Returns how many bytes of @file come before an unfinished write. */
static uint64_t
take_file(Journal *journal, uint64_t number, Slice file)
{
    bool gap = number > journal->last_segment + 1;
    JournalSegment *segment = journal_add_segment(journal, number);
    uint64_t position = 0;
    JournalEntry entry;

    segment->size = file.size;
    while (journal_entry_find(file, number, position, &entry)) {
        uint64_t bad = entry.place.position - position;

        if (gap && position == 0) {
            bridge(journal, &entry);
        }
        if (bad > 0 && was_synced(file, entry, position)) {
            journal_report_damage(journal, (TopicPlace){number, position, bad});
            if (BUG(BROKER_FLIP_CUTS_LOG)) {
                break;
            }
        }
        if (bad > 0 && !was_synced(file, entry, entry.place.position - 1)) {
            SOMETIMES(journal->shelf->turn->fx, BROKER_RECOVER_GAP);
            salvage(journal, segment, file, entry);
            break;
        }
        take(journal, segment, &entry);
        position = end_of(&entry);
    }
    return position;
}

/* Sets recovery->journal to journal @number, if @file names its topic. Returns
 * false if another journal has that topic. */
static bool
adopt(JournalRecovery *recovery, uint64_t number, uint64_t segment, Slice file)
{
    JournalEntry entry = {0};

    recovery->journal = NULL;
    do {
        if (!journal_entry_find(file, segment, end_of(&entry), &entry)) {
            return true;
        }
    } while (entry.record.kind == 0);
    recovery->journal = journal_new(recovery->shelf, number, false);
    if (!recovery->adopt(recovery->user, recovery->journal, &entry.record)) {
        g_clear_pointer(&recovery->journal, journal_free);
    }
    return recovery->journal != NULL;
}

const char *
journal_recovery_read(JournalRecovery *recovery, const Input *input)
{
    g_autofree FileInfo *file = g_queue_pop_head(&recovery->files);
    Turn *turn = recovery->shelf->turn;
    Slice bytes = input->read.bytes;
    uint64_t number = 0, segment = 0, used = 0;

    g_assert(!recovery->failed && input->read.token == *turn->last_token);
    if (input->read.error != 0 && ++recovery->failures < FAILURES_MAX) {
        g_queue_push_head(&recovery->files, g_steal_pointer(&file));
        recovery->failed = true;
        return NULL;
    }
    if (input->read.error != 0 || bytes.size != file->size) {
        return turn_text(turn, "broker: cannot read %s: %s", file->name,
                         journal_error_text(input->read.error));
    }
    recovery->failures = 0;
    parse_name(file->name, &number, &segment);
    if ((recovery->journal == NULL || recovery->journal->number != number) &&
        !adopt(recovery, number, segment, bytes)) {
        return turn_text(turn,
                         "broker: the topic of %s has another log; move one of "
                         "them away",
                         file->name);
    }
    if (recovery->journal != NULL) {
        used = take_file(recovery->journal, segment, bytes);
    }

    if (used < bytes.size) {
        SOMETIMES(turn->fx, BROKER_RECOVER_TORN);
        TURN_LOG(turn, WARNING,
                 "ignored the last %" PRIu64
                 " bytes of %s: an unfinished write, or damage",
                 bytes.size - used, file->name);
    }
    read_next(recovery);
    return NULL;
}
