/* SPDX-License-Identifier: Apache-2.0 */
/* A pass counts RaftScrub.file down: the snapshot, the vote file, and then the
 * log files, the newest first. So it ends although the log grows. It needs no
 * timer, because the election timer causes steps in all roles. */
#include <errno.h>
#include <string.h>
#include <xxhash.h>

#include "nodes/probes.h"
#include "nodes/raft/raft_record.h"
#include "nodes/raft/raft_snapshot.h"
#include "nodes/raft/raft_storage.h"

#define SNAPSHOT UINT_MAX
#define VOTE     (UINT_MAX - 1)
/* The most READs in one scrub_interval. */
#define READS_MAX 600u
#define READ_MAX  (RAFT_LOG_DATA_MAX + 2 * RAFT_RECORD_SECTOR)

typedef enum Verdict { GOOD, UNFINISHED, DAMAGED } Verdict;

static RaftSegment *
segment_at(const Raft *raft, unsigned file)
{
    return g_ptr_array_index(raft->log.segments, file - 1);
}

/* Returns the last entry that a start takes from @file or an older one. */
static uint64_t
last_entry(const Raft *raft, unsigned file)
{
    uint64_t last = raft->log.written_index;

    while (++file <= raft->log.segments->len) {
        last = MIN(last, segment_at(raft, file)->first_index - 1);
    }
    return last;
}

static void
go_to(Raft *raft, unsigned file)
{
    RaftScrub *scrub = &raft->scrub;

    scrub->file = file < VOTE ? MIN(file, raft->log.segments->len) : file;
    scrub->token = scrub->offset = 0;
    scrub->urgent = scrub->large = false;
    scrub->idle_since = raft->now;
}

/* Returns a number that changes when the current file is replaced, or 0 if
 * there is nothing to check. Only durable bytes count: a WRITE may fail. */
static uint64_t
version_of(const Raft *raft)
{
    unsigned file = raft->scrub.file;
    const RaftSegment *segment;

    if (file == SNAPSHOT) {
        return raft->snapshot.damaged ? 0 : raft->snapshot.checksum;
    }
    if (file == VOTE) {
        return raft->vote_durable == raft->vote_generation &&
                       raft->sync_count < RAFT_SYNCS_MAX
                   ? raft->vote_counter
                   : 0;
    }
    segment = file <= raft->log.segments->len ? segment_at(raft, file) : NULL;
    return segment == NULL || segment->damaged ||
                   segment->first_index >
                       MIN(last_entry(raft, file), raft->log.durable_index)
               ? 0
               : segment->first_index + ((uint64_t)segment->epoch << 44);
}

static void
read_next(Raft *raft, Effects *fx)
{
    RaftScrub *scrub = &raft->scrub;
    uint64_t from;

    while (scrub->file > 0 &&
           (version_of(raft) == 0 ||
            (scrub->offset > 0 && version_of(raft) != scrub->version))) {
        go_to(raft, scrub->file - 1);
    }
    from = scrub->offset;
    scrub->size = scrub->large ? READ_MAX : raft->settings.snapshot_chunk;
    if (scrub->file == 0) {
        return;
    }
    if (scrub->file == SNAPSHOT) {
        raft_snapshot_name(scrub->name, raft->snapshot.index);
        /* The checksum at the end must come in one piece. */
        scrub->size += raft->snapshot.size - from < scrub->size + 8 ? 8 : 0;
    } else if (scrub->file == VOTE) {
        g_strlcpy(scrub->name, RAFT_VOTE_FILE, sizeof scrub->name);
        scrub->size = (uint64_t)2 * RAFT_VOTE_SLOT;
    } else {
        g_strlcpy(scrub->name, segment_at(raft, scrub->file)->name,
                  sizeof scrub->name);
        from -= from % RAFT_RECORD_SECTOR;
        scrub->last =
            MIN(last_entry(raft, scrub->file), raft->log.durable_index);
    }
    scrub->version = version_of(raft);
    scrub->token = raft_token(raft);
    effects_read(fx, scrub->token, scrub->name, from, scrub->size);
}

static Verdict
check_snapshot(Raft *raft, Slice bytes)
{
    RaftScrub *scrub = &raft->scrub;
    uint64_t left = raft->snapshot.size - scrub->offset;
    uint64_t checksum = GUINT64_TO_LE(raft->snapshot.checksum);

    if (bytes.size != MIN(left, scrub->size)) {
        return DAMAGED;
    }
    if (scrub->offset == 0) {
        scrub->hash = scrub->hash ?: XXH3_createState();
        XXH3_64bits_reset(scrub->hash);
    }
    XXH3_64bits_update(scrub->hash, bytes.data, MIN(bytes.size, left - 8));
    scrub->offset += bytes.size;
    if (bytes.size < left) {
        return UNFINISHED;
    }
    return XXH3_64bits_digest(scrub->hash) == raft->snapshot.checksum &&
                   memcmp(bytes.data + left - 8, &checksum, 8) == 0
               ? GOOD
               : DAMAGED;
}

static Verdict
check_log(RaftScrub *scrub, const RaftSegment *segment, Slice bytes)
{
    size_t from = scrub->offset % RAFT_RECORD_SECTOR, at = from;
    RaftFileHeader header;
    RaftRecord record;

    if (scrub->offset == 0) {
        if (!raft_record_read_file_header(bytes, &header) ||
            header.first_index != segment->first_index) {
            return DAMAGED;
        }
        at = RAFT_LOG_HEADER;
        scrub->index = segment->first_index;
    }
    while (scrub->index <= scrub->last &&
           raft_record_read(slice_sub(bytes, at, SIZE_MAX), &record) &&
           record.index == scrub->index && record.epoch == segment->epoch) {
        at += raft_record_size(&record.entry);
        scrub->index++;
    }
    if (scrub->index > scrub->last) {
        /* A start also looks at the bytes behind the last record. */
        return raft_record_read_head(slice_sub(bytes, at, SIZE_MAX), &record) ||
                       raft_record_is_torn(bytes, at, RAFT_LOG_RECORD)
                   ? GOOD
                   : DAMAGED;
    }
    if (bytes.size < scrub->size || (at == from && scrub->large)) {
        return DAMAGED;
    }
    scrub->large = at == from;
    scrub->offset += at - from;
    return UNFINISHED;
}

void
raft_scrub_read(Raft *raft, const Input *input, Effects *fx)
{
    RaftScrub *scrub = &raft->scrub;
    Slice bytes = input->read.bytes;
    int error = input->read.error;
    Verdict verdict;

    if (input->read.token != scrub->token || raft->stopping) {
        return;
    }
    scrub->token = 0;
    /* These errors say nothing about the file. */
    if (version_of(raft) != scrub->version || error == EMFILE ||
        error == ENFILE || error == ENOMEM) {
        go_to(raft, scrub->file - 1);
        return;
    }
    if (error != 0) {
        verdict = DAMAGED;
    } else if (scrub->file == SNAPSHOT) {
        verdict = check_snapshot(raft, bytes);
    } else if (scrub->file == VOTE) {
        verdict = raft_storage_has_vote(raft, bytes) ? GOOD : DAMAGED;
    } else {
        verdict = check_log(scrub, segment_at(raft, scrub->file), bytes);
    }
    if (verdict == UNFINISHED) {
        return;
    }
    if (verdict == DAMAGED && error == 0) {
        effects_probe(fx, PROBE_RAFT_CORRUPT, &scrub->offset, 1, (Slice){0});
    }
    if (verdict == DAMAGED || RAFT_BUGGIFY(raft, NEEDLESS_REPAIR, fx)) {
        raft_say(fx, PROBE_LOG_WARNING, "raft: %s %s; %s", scrub->name,
                 error != 0 ? "cannot be read" : "is damaged",
                 scrub->file == VOTE || raft->settings.snapshot_threshold > 0
                     ? "replacing it from memory"
                     : "snapshot_threshold is 0, so replace this node");
        scrub->damaged_count++;
        scrub->repairing = true;
        if (scrub->file == SNAPSHOT) {
            raft->snapshot.damaged = true;
        } else if (scrub->file == VOTE) {
            raft_storage_rewrite_vote(raft, fx);
        } else {
            segment_at(raft, scrub->file)->damaged = true;
            raft_log_end_file(&raft->log);
        }
    }
    go_to(raft, scrub->file - 1);
}

void
raft_scrub_repaired(Raft *raft, Effects *fx)
{
    raft_say(fx, PROBE_LOG_INFO, "raft: the damaged files are replaced");
    raft->scrub.repairing = false;
}

/* An idle node has no other SYNC that makes the new names durable. Operators
 * act on the news, so a live node awaits the SYNC in place of a READ. */
static void
sync_names(Raft *raft, Effects *fx)
{
    const char *names[] = {RAFT_SNAPSHOT_SAVING, RAFT_VOTE_FILE};

    if (raft->host == NULL) {
        effects_sync(fx, raft_token(raft), names, 1);
        raft_scrub_repaired(raft, fx);
    } else if (raft->scrub.token == 0) {
        raft->scrub.token = raft_token(raft);
        effects_sync(fx, raft->scrub.token, names, 2);
    }
}

/* A damaged log file goes when a snapshot has all its entries. */
static void
repair(Raft *raft, Effects *fx)
{
    RaftLog *log = &raft->log;
    unsigned file = log->segments->len;
    uint64_t last;

    while (file > 0 && !segment_at(raft, file)->damaged) {
        file--;
    }
    last = file > 0 ? last_entry(raft, file) : 0;
    if (raft->snapshot.damaged ||
        (raft->snapshot.index < last && last <= raft->applied_index)) {
        raft->snapshot.damaged = true; /* that asks for a new one */
    } else if (file == 0) {
        sync_names(raft, fx);
    } else if (raft->snapshot.index >= last && log->durable_index > last) {
        raft_log_compact(log, last + 1, fx);
        raft_log_remove_files(log, fx);
    } else if (raft->snapshot.index == log->last_index &&
               log->durable_index == log->last_index) {
        raft_log_reset(log, log->last_index, raft->snapshot.term,
                       log->last_index, fx);
    }
}

void
raft_scrub_flush(Raft *raft, Effects *fx)
{
    RaftScrub *scrub = &raft->scrub;
    uint64_t interval = raft->settings.scrub_interval;

    if (scrub->repairing) {
        repair(raft, fx);
    }
    if (scrub->file == 0 && raft->now >= scrub->idle_since + interval &&
        !BUG(RAFT_FILES_NOT_CHECKED)) {
        go_to(raft, SNAPSHOT);
    }
    if (scrub->token == 0) {
        read_next(raft, fx);
    }
    scrub->due_at = scrub->urgent ? 0 : raft->now + interval / READS_MAX;
}

void
raft_scrub_suspect(Raft *raft)
{
    if (!raft->scrub.urgent && !BUG(RAFT_BAD_SNAPSHOT_KEPT)) {
        go_to(raft, SNAPSHOT);
        raft->scrub.urgent = true;
        raft->scrub.due_at = 0;
    }
}
