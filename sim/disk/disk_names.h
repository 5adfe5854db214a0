/* SPDX-License-Identifier: Apache-2.0 */
/* How the kernel of a machine with Linux programs uses its disk.
 *
 * The content of each regular file is a file of the disk, whose name is the
 * number of its inode. Folders are kept as records in logs. Effects on the
 * other names below are orders to the disk.
 *
 * - A WRITE of no bytes to a file puts its earlier WRITEs in front of all later
 *   records: none of those survives a power loss without them. Only a sync that
 *   commits those records at once can overtake them.
 * - A READ leaves out zeros at the end of a file that were never written.
 * - The disk is never full. The kernel counts the space, so that it can refuse
 *   a call at once. */
#ifndef SEEDBED_DISK_NAMES_H
#define SEEDBED_DISK_NAMES_H

#include <stdint.h>

/* Begins the name of a log. Each WRITE appends a record, which is never torn or
 * damaged. Its offset is the number of the inode that it changes, or 0.
 *
 * A SYNC of a log commits the journal. A SYNC of a file is an fdatasync(), and
 * a SYNC of a file and then its log is an fsync(). */
#define DISK_NAMES_LOG "folders"
/* As the last name of a SYNC, "pages.3-5" limits it to the pages 3 and 4. */
#define DISK_NAMES_PAGES "pages."
/* A WRITE gives the path of the file whose number is its offset, and creates
 * that file if it is missing. */
#define DISK_NAMES_PATH "path"
/* A WRITE tells that the WRITE before it has bypassed the cache, so that the
 * next commit makes it durable. The offset is the number of its file. */
#define DISK_NAMES_DIRECT "direct"
/* A SYNC covers all files. */
#define DISK_NAMES_ALL "all"
/* A WRITE makes everything durable at once, and creates this file. */
#define DISK_NAMES_INSTALLED "installed"
/* A WRITE tells that the fault `disk-full` has made a call fail. */
#define DISK_NAMES_REFUSED "refused"
/* A WRITE of a uint64_t follows fallocate(). It tells how much space the file
 * takes whose number is its offset. */
#define DISK_NAMES_RESERVED "reserved"
/* A READ lists the holes of the file whose number is its offset. It may leave
 * out those below DISK_NAMES_HOLE_MIN. */
#define DISK_NAMES_HOLES    "holes"
#define DISK_NAMES_HOLE_MIN ((uint64_t)1 << 20)

/* The disk shares memory with the kernel in pieces of this size. */
#define DISK_NAMES_CHUNK ((uint64_t)512 << 10)

typedef struct DiskNamesHole {
    uint64_t start, end;
    uint64_t reserved; /* the last DISK_NAMES_RESERVED of the file */
} DiskNamesHole;

#endif
