/* SPDX-License-Identifier: Apache-2.0 */
/* Reads evicted batches back from a journal. */
#include <errno.h>
#include <inttypes.h>

#include "nodes/broker/topics/journal.h"

#define READ_AHEAD  (512u * 1024u)
#define RETRY_PAUSE SIM_S

void
journal_report_damage(Journal *journal, TopicPlace place)
{
    journal->damaged++;
    SOMETIMES(journal->shelf->turn->fx, BROKER_DAMAGE);
    TURN_LOG(journal->shelf->turn, ERROR,
             "topic %s: skipped %" PRIu64 " damaged bytes at byte %" PRIu64
             " of %s",
             journal->topic->name, place.size, place.position,
             journal_file(journal, place.segment));
}

static void
on_loaded(const JournalRequest *request, int error, Slice bytes)
{
    Journal *journal = request->journal;
    Turn *turn = journal->shelf->turn;
    uint64_t offset = request->from;
    TopicBatch *batch;

    g_assert(journal->loading);
    journal->loading = false;
    if (error != 0 && error != ENOENT) {
        TURN_LOG(turn, ERROR, "topic %s: cannot read %s: %s; trying again",
                 journal->topic->name,
                 journal_file(journal, request->place.segment),
                 journal_error_text(error));
        journal->load_at = turn->now + RETRY_PAUSE;
        SOMETIMES(turn->fx, BROKER_LOAD_FAILED);
        return;
    }
    while ((batch = topic_batch(journal->topic, offset)) != NULL &&
           batch->end <= request->to) {
        TopicPlace place = batch->place;
        Slice own = slice_sub(bytes, place.position - request->place.position,
                              place.size);
        JournalEntry entry;

        offset = batch->end;
        if (journal_entry_read(own, place.segment, place.position, &entry) &&
            entry.record.epoch == journal->topic->epoch &&
            entry.record.offset == batch->offset &&
            entry.record.frames.size == batch->size) {
            topic_cache(journal->topic, batch, entry.record.frames);
        } else {
            journal_report_damage(journal, place);
            topic_remove(journal->topic, batch);
        }
    }
}

void
journal_load(Journal *journal, const TopicBatch *batch)
{
    Turn *turn = journal->shelf->turn;
    JournalRequest request = {.journal = journal,
                              .done = on_loaded,
                              .from = batch->offset,
                              .place = batch->place};
    TopicPlace *place = &request.place;

    g_assert(batch->frames.size == 0 && batch->place.segment != 0);
    if (journal->loading || turn->now < journal->load_at) {
        return;
    }
    do {
        request.to = batch->end;
        place->size =
            batch->place.position + batch->place.size - place->position;
        batch = topic_batch(journal->topic, batch->end);
    } while (batch != NULL && batch->frames.size == 0 &&
             batch->place.segment == place->segment &&
             batch->place.position - place->position < READ_AHEAD);
    journal->loading = true;
    SOMETIMES(turn->fx, BROKER_LOADED);
    effects_read(turn->fx, journal_request(request),
                 journal_file(journal, place->segment), place->position,
                 place->size);
}
