/* SPDX-License-Identifier: Apache-2.0 */
/* What was durable, so that a start notices when files were removed, cut or
 * overwritten while the node was stopped. To a node program, a log without its
 * newest entries looks like a power loss; but it may have acknowledged them.
 *
 * The file DURABLE has a line of 128 bytes for each file that a SYNC covered:
 * its name, its size then, a hash of its end, and a checksum of the line. A
 * line is written after the SYNC without one of its own: after a power loss, a
 * claim may be missing or older, but what it says is true. So a claim must be
 * gone, durably, before its file is renamed, removed, cut or written in place.
 * The next SYNC of the file brings it back. After a write in place, it covers
 * only what comes before the end of this write; so if a file is filled that was
 * allocated earlier, not every write costs a claim.
 *
 * NodeTraits.checked_files have the hash 0, and scratch_files have no claims.
 *
 * A file that a start finds without a claim gets one when the program reads it.
 * So files that somebody else has put into the folder get none. There are no
 * claims before INCARNATION has the first start. If it is missing beside them,
 * it was lost.
 *
 * The first line has the incarnation of the node and the number of lines, so
 * that a list that was cut is noticed. The list grows by a page of free lines,
 * which are durable before the first line counts them. The incarnation must be
 * the latest one, or the one after it, which never began. Otherwise INCARNATION
 * was changed, or an earlier version of this program has used the folder: it
 * knows no claims. Only the user can tell which.
 *
 * The list is durable before INCARNATION gets a checksum. So if the list is
 * missing beside such a file, it was lost, and maybe other files with it.
 *
 * Earlier versions wrote no checksums and no number of lines. Each start writes
 * a new list and gives it its name when it is durable. */
#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "nodes/hash.h"
#include "nodes/live/disk/live_disk_private.h"
#include "nodes/live/util/live_log.h"
#include "nodes/live/util/live_sync.h"
#include "nodes/raft/raft_log.h"

#define LINE_SIZE  128u /* lies in one sector, so it is never written in part */
#define PAGE_LINES 32u
/* Where the parts of a line begin. */
#define AT_SIZE     32u
#define AT_HASH     53u
#define AT_CHECKSUM 69u
#define TAIL_SIZE   4096u

/* Returns the hash of the last bytes before @size. */
static uint64_t
hash_tail(int fd, uint64_t size)
{
    uint8_t tail[TAIL_SIZE];
    size_t want = (size_t)MIN(size, TAIL_SIZE);
    ssize_t have = pread(fd, tail, want, (off_t)(size - want));

    return hash_bytes(tail, have < 0 ? 0 : (size_t)have, size);
}

/* Makes line @number of @claim, and a 0 behind it. */
static void
print_line(const LiveClaim *claim, unsigned number, char line[LINE_SIZE + 1])
{
    g_snprintf(line, LINE_SIZE + 1, "%-31s %20llu %016llx", claim->name,
               (unsigned long long)claim->size,
               (unsigned long long)claim->hash);
    g_snprintf(line + AT_CHECKSUM, LINE_SIZE + 1 - AT_CHECKSUM,
               "=%016llx%41s\n",
               (unsigned long long)hash_bytes(line, AT_CHECKSUM, number), "");
}

/* Writes line @number. Returns 0 or an errno value. */
static int
write_line(LiveDisk *disk, unsigned number)
{
    char line[LINE_SIZE + 1];

    print_line(&g_array_index(disk->claims, LiveClaim, number), number, line);
    errno = ENOSPC; /* what a short write means here */
    return pwrite(disk->claims_fd, line, LINE_SIZE,
                  (off_t)number * LINE_SIZE) == LINE_SIZE
               ? 0
               : errno;
}

/* Adds free lines until there are @count. */
static void
add_lines(LiveDisk *disk, unsigned count)
{
    for (unsigned i = disk->claims->len; i < count; i++) {
        g_queue_push_tail(&disk->free_lines, GUINT_TO_POINTER(i));
    }
    g_array_set_size(disk->claims, count);
}

/* Adds a page of free lines. Returns false if the disk has no room. The page is
 * written, so that a claim in it can be dropped even on a full disk. */
static bool
grow(LiveDisk *disk)
{
    static const char page[PAGE_LINES * LINE_SIZE];

    if (pwrite(disk->claims_fd, page, sizeof page,
               (off_t)disk->claims->len * LINE_SIZE) != sizeof page ||
        !live_sync_file(disk->claims_fd)) {
        return false;
    }
    add_lines(disk, disk->claims->len + PAGE_LINES);
    g_array_index(disk->claims, LiveClaim, 0).hash = disk->claims->len;
    write_line(disk, 0);
    return true;
}

/* Returns the number of the line about @name, or 0 if there is none. */
static unsigned
find(const LiveDisk *disk, const char *name)
{
    return GPOINTER_TO_UINT(g_hash_table_lookup(disk->lines, name));
}

/* Call it with the claims' mutex held. */
static void
add_claim(LiveDisk *disk, const LivePromise *promise)
{
    const LiveFile *file = promise->file;
    LiveClaim claim = {.size = promise->size};
    unsigned number = find(disk, file->name);

    if (file->shared || file->revision != promise->revision ||
        live_disk_is_unfinished(file->name) ||
        g_str_has_prefix(file->name, RAFT_BAD_PREFIX) ||
        live_disk_has_prefix(file->name, disk->traits.scratch_files)) {
        return;
    }
    if (number == 0) {
        if (disk->free_lines.length == 0 && !grow(disk)) {
            return; /* the next SYNC of the file tries again */
        }
        number = GPOINTER_TO_UINT(g_queue_pop_head(&disk->free_lines));
        g_hash_table_insert(disk->lines, g_strdup(file->name),
                            GUINT_TO_POINTER(number));
    }
    g_strlcpy(claim.name, file->name, sizeof claim.name);
    if (!live_disk_has_prefix(file->name, disk->traits.checked_files)) {
        claim.hash = hash_tail(file->fd, claim.size);
    }
    g_array_index(disk->claims, LiveClaim, number) = claim;
    if (disk->counted) {
        write_line(disk, number); /* if this fails, less is noticed */
    }
}

void
live_disk_claim(LiveDisk *disk, const LivePromise *promise)
{
    uv_mutex_lock(&disk->claims_mutex);
    g_hash_table_remove(disk->unclaimed, promise->file->name);
    add_claim(disk, promise);
    uv_mutex_unlock(&disk->claims_mutex);
}

void
live_disk_claim_found(LiveDisk *disk, LiveFile *file)
{
    const FileInfo *info;

    uv_mutex_lock(&disk->claims_mutex);
    info = g_hash_table_lookup(disk->unclaimed, file->name);
    if (info != NULL) {
        g_hash_table_remove(disk->unclaimed, file->name);
        add_claim(disk, &(LivePromise){.file = file,
                                       .size = MIN(info->size, file->size),
                                       .revision = file->revision});
    }
    uv_mutex_unlock(&disk->claims_mutex);
}

uint64_t
live_disk_claimed_size(LiveDisk *disk, const char *name)
{
    unsigned number;
    uint64_t size;

    uv_mutex_lock(&disk->claims_mutex);
    number = find(disk, name);
    size =
        number == 0 ? 0 : g_array_index(disk->claims, LiveClaim, number).size;
    uv_mutex_unlock(&disk->claims_mutex);
    return size;
}

void
live_disk_write_claims(LiveDisk *disk)
{
    for (unsigned i = 1; i < disk->claims->len; i++) {
        write_line(disk, i);
    }
}

/* Writes line @number as a free one, but keeps its claim in memory. */
static int
write_free_line(LiveDisk *disk, unsigned number)
{
    LiveClaim *claim = &g_array_index(disk->claims, LiveClaim, number);
    LiveClaim before = *claim;
    int error;

    memset(claim, 0, sizeof *claim);
    error = write_line(disk, number);
    *claim = before;
    return error;
}

int
live_disk_drop_claims(LiveDisk *disk, const char *const *names, unsigned count)
{
    bool written = false;
    unsigned number;
    int error = 0;

    uv_mutex_lock(&disk->claims_mutex);
    for (unsigned i = 0; i < count && error == 0; i++) {
        if ((number = find(disk, names[i])) != 0) {
            error = write_free_line(disk, number);
            written = true;
        }
    }
    if (written && error == 0 && !live_sync_file(disk->claims_fd)) {
        error = errno;
    }
    for (unsigned i = 0; i < count && error == 0; i++) {
        if ((number = find(disk, names[i])) != 0) {
            g_array_index(disk->claims, LiveClaim, number) = (LiveClaim){0};
            g_hash_table_remove(disk->lines, names[i]);
            g_queue_push_head(&disk->free_lines, GUINT_TO_POINTER(number));
        }
    }
    uv_mutex_unlock(&disk->claims_mutex);
    return error;
}

int
live_disk_unclaim(LiveDisk *disk, const char *name, LiveFile *file)
{
    uv_mutex_lock(&disk->claims_mutex);
    g_hash_table_remove(disk->unclaimed, name);
    if (file != NULL) {
        file->revision++; /* so no SYNC under way brings the claim back */
    }
    uv_mutex_unlock(&disk->claims_mutex);
    return live_disk_drop_claims(disk, &name, 1);
}

void
live_disk_claim_as(LiveDisk *disk, LiveFile *file, const char *name)
{
    uv_mutex_lock(&disk->claims_mutex);
    g_strlcpy(file->name, name, sizeof file->name);
    uv_mutex_unlock(&disk->claims_mutex);
}

/* ---- at the start ---- */

/* Reads line @number. Returns false if it is damaged. A line of zeros was never
 * written. */
static bool
parse_line(const char line[LINE_SIZE + 1], unsigned number, LiveClaim *claim)
{
    static const char zeros[LINE_SIZE];
    char again[LINE_SIZE + 1];

    memset(claim, 0, sizeof *claim);
    if (memcmp(line, zeros, LINE_SIZE) == 0) {
        return true;
    }
    memcpy(claim->name, line, AT_SIZE - 1);
    g_strchomp(claim->name);
    claim->size = g_ascii_strtoull(line + AT_SIZE, NULL, 10);
    claim->hash = g_ascii_strtoull(line + AT_HASH, NULL, 16);
    print_line(claim, number, again);
    if (memcmp(line, again, LINE_SIZE) == 0) {
        return true;
    }
    /* Earlier versions wrote blanks instead of the checksum. */
    return strspn(line + AT_CHECKSUM, " ") == LINE_SIZE - AT_CHECKSUM - 1 &&
           (number == 0 || claim->name[0] == '\0' ||
            live_disk_name_check(claim->name));
}

/* Reads DURABLE. A missing one is empty, unless it is @required. */
static bool
read_claims(LiveDisk *disk, bool required, GError **error)
{
    char line[LINE_SIZE + 1] = "";
    ssize_t size = 0;
    int fd =
        openat(disk->directory, "DURABLE", O_RDONLY | O_CLOEXEC | O_NOFOLLOW);

    if (fd < 0 && errno == ENOENT && required) {
        return live_disk_refuse(error, "the list DURABLE", "was removed");
    }
    if (fd < 0) {
        return errno == ENOENT || live_disk_fail(error, "DURABLE");
    }
    while ((size = read(fd, line, LINE_SIZE)) == LINE_SIZE) {
        LiveClaim claim;

        if (!parse_line(line, disk->claims->len, &claim)) {
            close(fd);
            return live_disk_refuse(error, "the list DURABLE", "was damaged");
        }
        g_array_append_val(disk->claims, claim);
    }
    close(fd);
    if (size < 0) {
        return live_disk_fail(error, "DURABLE");
    }
    if (disk->claims->len == 0 ||
        disk->claims->len < g_array_index(disk->claims, LiveClaim, 0).hash) {
        return live_disk_refuse(error, "the list DURABLE", "was cut");
    }
    return true;
}

static bool
check_claim(const LiveDisk *disk, const LiveClaim *claim, GError **error)
{
    const char *what = NULL;
    int fd =
        openat(disk->directory, claim->name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);

    if (fd < 0) {
        what = "was removed";
    } else if (lseek(fd, 0, SEEK_END) < (off_t)claim->size) {
        what = "was cut";
    } else if (claim->hash != 0 && hash_tail(fd, claim->size) != claim->hash) {
        what = "was changed";
        if (disk->forced && g_str_has_prefix(claim->name, RAFT_LOG_PREFIX)) {
            live_log_warning("%s was changed: its last entries may be lost",
                             claim->name);
            what = NULL;
        }
    }
    if (fd >= 0) {
        close(fd);
    }
    return what == NULL || live_disk_refuse(error, claim->name, what);
}

/* Checks the claims of the last start, which was @incarnation, and drops free
 * lines. */
static bool
check_claims(LiveDisk *disk, uint64_t incarnation, GError **error)
{
    uint64_t listed = disk->claims->len == 0
                          ? 0
                          : g_array_index(disk->claims, LiveClaim, 0).size;

    if (incarnation > 0 && listed == 0) {
        live_log_warning(
            "DURABLE is missing: cannot tell whether files were lost "
            "while the node was stopped");
    } else if (incarnation > 0 && listed != incarnation &&
               listed != incarnation + 1) {
        return live_disk_refuse(
            error, "INCARNATION",
            "was changed, or an earlier version of seedbed-node ran");
    }
    for (unsigned i = disk->claims->len; i-- > 1;) {
        const LiveClaim *claim = &g_array_index(disk->claims, LiveClaim, i);

        /* Earlier versions made claims about unfinished snapshots. */
        if (claim->name[0] == '\0' || live_disk_is_unfinished(claim->name)) {
            g_array_remove_index_fast(disk->claims, i);
        } else if (incarnation == 0) {
            return live_disk_refuse(error, "INCARNATION", "was removed");
        } else if (!check_claim(disk, claim, error)) {
            return false;
        }
    }
    return true;
}

/* Notes the files that no line names. All of them are durable by now. */
static void
note_unclaimed(LiveDisk *disk)
{
    for (unsigned i = 0; i < disk->files->len; i++) {
        FileInfo *info = &g_array_index(disk->files, FileInfo, i);

        if (find(disk, info->name) == 0) {
            g_hash_table_insert(disk->unclaimed, info->name, info);
        }
    }
}

/* Writes the whole list to a new file, which gets its name when it is durable.
 * A crash leaves the old list or the new one. */
static bool
write_claims(LiveDisk *disk, GError **error)
{
    size_t size = (size_t)disk->claims->len * LINE_SIZE;
    g_autofree char *text = g_malloc(size + 1);

    for (unsigned i = 0; i < disk->claims->len; i++) {
        print_line(&g_array_index(disk->claims, LiveClaim, i), i,
                   text + (size_t)i * LINE_SIZE);
    }
    disk->claims_fd = live_sync_replace(disk->directory, "DURABLE", text, size);
    return disk->claims_fd >= 0 ||
           live_disk_fail(error, "cannot write DURABLE");
}

bool
live_disk_open_claims(LiveDisk *disk, uint64_t incarnation, bool required,
                      GError **error)
{
    LiveClaim first = {.name = "INCARNATION", .size = incarnation + 1};
    unsigned count;

    if (!read_claims(disk, required, error) ||
        !check_claims(disk, incarnation, error)) {
        return false;
    }
    if (disk->claims->len == 0) {
        g_array_set_size(disk->claims, 1); /* the first line is no claim */
    }
    for (unsigned i = 1; i < disk->claims->len; i++) {
        g_hash_table_insert(
            disk->lines,
            g_strdup(g_array_index(disk->claims, LiveClaim, i).name),
            GUINT_TO_POINTER(i));
    }
    if (incarnation > 0) {
        note_unclaimed(disk);
    }
    /* Without lines for the unclaimed files, each page would cost a sync. */
    count = disk->claims->len + g_hash_table_size(disk->unclaimed);
    add_lines(disk, (count + PAGE_LINES - 1) / PAGE_LINES * PAGE_LINES);
    first.hash = disk->claims->len;
    g_array_index(disk->claims, LiveClaim, 0) = first;
    return write_claims(disk, error);
}
