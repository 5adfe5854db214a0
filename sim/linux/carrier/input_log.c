/* SPDX-License-Identifier: Apache-2.0 */
/* The log is rarely read, so a failure to write it is no error by itself. */
#include "sim/linux/carrier/input_log.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define BYTES_MAX ((uint64_t)256 << 20)

/* In the file, Mailbox.points, Mailbox.hosts and the input's bytes follow
 * it. */
typedef struct Entry {
    Input input;
    bool disk_full;
    uint16_t hosts_size;
    unsigned points_size;
    size_t size;
    uint64_t before; /* from outcome(), of the previous step */
} Entry;

struct InputLog {
    FILE *file; /* NULL: inputs are missing */
    uint64_t count, bytes;
    uint64_t snapshot_count, snapshot_bytes;
    bool is_rewound; /* no input has been read since */
    char buffer[1 << 16];
};

InputLog *
input_log_new(void)
{
    InputLog *log = g_new0(InputLog, 1);

    log->file = tmpfile();
    if (log->file != NULL) {
        setvbuf(log->file, log->buffer, _IOFBF, sizeof log->buffer);
    }
    return log;
}

void
input_log_free(InputLog *log)
{
    g_clear_pointer(&log->file, fclose);
    g_free(log);
}

/* Returns the hash of all calls if the latest step has stated it, or 0. */
static uint64_t
outcome(const Mailbox *mailbox)
{
    unsigned last = mailbox->effect_count - 1;

    return last < MAILBOX_EFFECTS_MAX &&
                   mailbox->effects[last].kind == EFFECT_PROBE &&
                   mailbox->effects[last].probe.id == MAILBOX_PROBE_CALLS
               ? mailbox_fields(&mailbox->effects[last])->calls.hash
               : 0;
}

bool
input_log_add(InputLog *log, const Mailbox *mailbox, size_t size)
{
    unsigned points = (unsigned)strlen(mailbox->points);
    size_t hosts = strlen(mailbox->hosts);
    const Entry entry = {
        mailbox->input, mailbox->disk_full, (uint16_t)hosts, points,
        size,           outcome(mailbox)};

    log->count++;
    log->bytes += sizeof entry + size + points + hosts;
    if (log->file != NULL &&
        (log->bytes > BYTES_MAX ||
         fwrite_unlocked(&entry, sizeof entry, 1, log->file) != 1 ||
         fwrite_unlocked(mailbox->points, 1, points, log->file) != points ||
         fwrite_unlocked(mailbox->hosts, 1, hosts, log->file) != hosts ||
         fwrite_unlocked(mailbox->input_bytes, 1, size, log->file) != size)) {
        g_clear_pointer(&log->file, fclose);
    }
    return log->bytes <= BYTES_MAX;
}

void
input_log_note_snapshot(InputLog *log)
{
    log->snapshot_count = log->count;
    log->snapshot_bytes = log->bytes;
}

uint64_t
input_log_rewind(InputLog *log, bool to_snapshot)
{
    long at = to_snapshot ? (long)log->snapshot_bytes : 0;
    uint64_t skipped = to_snapshot ? log->snapshot_count : 0;

    log->is_rewound = true;
    if (log->file != NULL && fseek(log->file, at, SEEK_SET) != 0) {
        g_clear_pointer(&log->file, fclose);
    }
    return log->file != NULL ? log->count - skipped : 0;
}

/* A stream needs a seek between reading and writing. */
bool
input_log_read(InputLog *log, Mailbox *mailbox)
{
    Entry entry;

    g_assert(log->file != NULL);
    if (fread(&entry, sizeof entry, 1, log->file) != 1 ||
        (!log->is_rewound && entry.before != outcome(mailbox))) {
        return false;
    }
    log->is_rewound = false;
    mailbox->input = entry.input;
    mailbox->disk_full = entry.disk_full;
    mailbox->points[entry.points_size] = '\0';
    return fread(mailbox->points, 1, entry.points_size, log->file) ==
               entry.points_size &&
           fread(mailbox->hosts, 1, entry.hosts_size, log->file) ==
               entry.hosts_size &&
           fread(mailbox->input_bytes, 1, entry.size, log->file) ==
               entry.size &&
           fseek(log->file, 0, SEEK_CUR) == 0;
}

void
input_log_settle(InputLog *log)
{
    if (log->file != NULL &&
        (fflush(log->file) != 0 ||
         lseek(fileno(log->file), (off_t)log->bytes, SEEK_SET) < 0)) {
        g_clear_pointer(&log->file, fclose);
    }
}
