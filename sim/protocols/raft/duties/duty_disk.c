/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/duties/duty_disk.h"

#include "nodes/raft/raft_record.h"
#include "nodes/raft/raft_snapshot.h"
#include "nodes/raft/raft_storage.h"

/* A new file says how far the log was durable. By that a restart tells damage
 * from a power loss. */
static void
judge_header(const DutyStep *step, const Effect *write)
{
    RaftFileHeader header;

    DEMAND(step,
           raft_record_read_file_header(write->parts[0], &header) &&
               header.durable == header.offset,
           "duty-disk", "does not record in %s that all before it is durable",
           write->disk.file);
}

static void
on_write(DutyDisk *disk, const DutyStep *step, const Effect *write)
{
    bool full = disk->file_size >= step->settings.raft.segment_size;

    if (g_str_has_prefix(write->disk.file, "raft-log-")) {
        DEMAND(step, write->disk.offset == 0 ? full || disk->may_begin : !full,
               "duty-disk", "%s a log file of %" PRIu64 " bytes",
               full ? "goes on with" : "ended", disk->file_size);
        if (write->disk.offset == 0 && disk->files == 0) {
            judge_header(step, write);
        }
        disk->files += write->disk.offset == 0 || disk->files == 0;
        disk->file_size = write->disk.offset + effects_parts_size(write);
        disk->may_begin = false;
        disk->unsynced = true;
    } else if (strcmp(write->disk.file, RAFT_VOTE_FILE) == 0) {
        DEMAND(step, disk->voted, "duty-disk",
               "wrote term and vote although they have not changed");
        disk->voted = false;
        disk->unsynced = true;
    } else if (strcmp(write->disk.file, RAFT_SNAPSHOT_SAVING) == 0) {
        disk->saving = true;
        disk->saved_size = write->disk.offset + effects_parts_size(write);
    } else {
        disk->received = true;
        disk->received_size = write->disk.offset + effects_parts_size(write);
    }
}

void
duty_disk_start(DutyDisk *disk, const Input *input)
{
    uint64_t newest = 0, index;

    for (unsigned i = 0; i < input->start.file_count; i++) {
        const FileInfo *file = &input->start.files[i];

        if (raft_snapshot_parse_name(file->name, &index) && index > newest) {
            newest = index;
            disk->snapshot_size = file->size;
        }
    }
}

/* Returns true if the log has grown enough since the last snapshot. */
static bool
is_spaced(const DutyDisk *disk, const DutyStep *step)
{
    return disk->applied_bytes >= disk->snapshot_size ||
           disk->applied_bytes >= step->settings.raft.snapshot_spacing;
}

static void
on_probe(DutyDisk *disk, const DutyStep *step, const Effect *probe,
         uint64_t threshold)
{
    uint64_t entries = step->after.commit - step->after.snapshot;
    uint32_t id = probe->probe.id;

    if (id == PROBE_RAFT_TRUNCATE || id == PROBE_RAFT_RESTORE) {
        disk->may_begin = disk->may_sync = true;
        disk->unsynced = false;
    } else if (id == PROBE_RAFT_APPLY &&
               index_ring_has(&step->log, probe->probe.values[0])) {
        disk->applied_bytes +=
            RAFT_LOG_RECORD +
            (index_ring_at(&step->log, probe->probe.values[0])->prefix >> 8);
    } else if (id == PROBE_RAFT_SNAPSHOT) {
        DEMAND(step,
               (entries >= threshold && is_spaced(disk, step)) ||
                   DUTY_TURN(step, EARLY_SNAPSHOT),
               "duty-snapshot",
               "took a snapshot after only %" PRIu64 " entries of %" PRIu64
               " bytes",
               entries, disk->applied_bytes);
    }
    if (id == PROBE_RAFT_SNAPSHOT || id == PROBE_RAFT_RESTORE) {
        disk->applied_bytes = 0;
    }
}

static void
on_effect(DutyDisk *disk, const DutyStep *step, const Effect *effect,
          uint64_t threshold)
{
    if (effect->kind == EFFECT_WRITE) {
        on_write(disk, step, effect);
    } else if (effect->kind == EFFECT_RENAME || effect->kind == EFFECT_REMOVE) {
        bool own = strcmp(effect->disk.file, RAFT_SNAPSHOT_SAVING) == 0;

        disk->saving &= !own;
        if (effect->kind == EFFECT_RENAME) {
            disk->snapshot_size = own ? disk->saved_size : disk->received_size;
        }
    } else if (effect->kind == EFFECT_SYNC && !duty_step_of_snapshot(effect)) {
        DEMAND(step,
               (disk->unsynced || disk->may_sync) &&
                   step->after.syncs <= step->settings.raft.sync_max_in_flight,
               "duty-disk", "began a SYNC out of turn");
        DEMAND(step, effect->part_count <= disk->files + 1, "duty-disk",
               "syncs files that it has not written");
        disk->unsynced = false;
        /* There may be more files than fit into one. */
        disk->may_sync = effect->part_count >= SYNC_FILES_MAX - 1;
    } else if (effect->kind == EFFECT_SYNC && step->heard->len > 0) {
        DEMAND(step, disk->received || disk->saving, "duty-disk",
               "synced a snapshot again");
        disk->received &= disk->saving;
    } else if (effect->kind == EFFECT_PROBE) {
        on_probe(disk, step, effect, threshold);
    }
}

/* The log keeps snapshot_trailing entries of a new snapshot. */
static void
judge_compaction(const DutyStep *step)
{
    const DutyState *was = &step->before, *is = &step->after;
    uint64_t trailing = DUTY_TURN(step, COMPACT_AT_ONCE)
                            ? 0
                            : step->settings.raft.snapshot_trailing;
    uint64_t first = is->snapshot - MIN(is->snapshot, trailing) + 1;

    first = MAX(first, was->first);
    DEMAND(step, is->first == first, "duty-snapshot",
           "keeps its log from entry %" PRIu64 " instead of %" PRIu64,
           is->first, first);
}

void
duty_disk_judge(DutyDisk *disk, const DutyStep *step, uint64_t threshold)
{
    const DutyState *was = &step->before, *is = &step->after;

    /* Entries are not written before their term, and stay until then. */
    if (is->snapshot != was->snapshot && !disk->voted && was->active &&
        (!step->restores || step->fits_snapshot)) {
        judge_compaction(step);
    }
    disk->files = was->rests ? 0 : disk->files;
    disk->may_begin |= !was->active || DUTY_TURN(step, SMALL_SEGMENT);
    disk->voted |=
        was->active && (is->term != was->term || is->vote != was->vote);
    for (unsigned i = 0; i < step->fx->count; i++) {
        on_effect(disk, step, &step->fx->items[i], threshold);
    }
    DEMAND(step,
           !disk->unsynced || DUTY_TURN(step, DELAY_SYNC) ||
               is->syncs >= step->settings.raft.sync_max_in_flight,
           "duty-disk", "does not sync what it has written");
    DEMAND(step,
           disk->saving ? is->snapshot_syncs > 0
                        : is->commit - is->snapshot < threshold ||
                              !is_spaced(disk, step),
           "duty-snapshot", "writes no snapshot after %" PRIu64 " entries",
           is->commit - is->snapshot);
}
