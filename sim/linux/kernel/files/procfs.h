/* SPDX-License-Identifier: Apache-2.0 */
/* Folders whose files are made up from tables, such as /proc and /sys. The
 * tables are in sim/linux/kernel/proc. */
#ifndef SEEDBED_PROCFS_H
#define SEEDBED_PROCFS_H

#include "sim/linux/kernel/files/inode.h"

#define PROCFS_LINK (S_IFLNK | 0777)

/* A made-up file during one access, and what it is about. */
typedef struct ProcfsFile {
    Fifo *out;
    Process *process; /* NULL outside of /proc/ID */
    Thread *thread;   /* NULL outside of /proc/ID/task/ID */
    int item;         /* such as a descriptor or a CPU */
} ProcfsFile;
#define PROCFS_PRINT(file, ...) fifo_print((file)->out, __VA_ARGS__)

/* A file, link or folder. A row without a path ends a table. */
typedef struct ProcfsRow {
    const char *path; /* has no slash if the row has `next` or prints a link */

    /* The content: one of these four. */
    const char *text;                /* a file gets a final newline */
    int *value;                      /* a number, which a write changes */
    void (*print)(ProcfsFile *file); /* a link is missing if it is empty */
    const struct ProcfsRow *rows;

    mode_t mode; /* 0: everyone may read it */
    int item;    /* 0: that of its folder */
    /* With `next`, the row is a series of entries: its path and a number.
     * Returns the lowest number from @least on, or -1. It may store that
     * number's process or thread in @file. */
    int (*next)(ProcfsFile *file, int least);
    /* Gets the written @text without its final newline. Returns 0 or a negative
     * errno value. */
    long (*write)(ProcfsFile *file, const char *text);
    bool inert; /* a setting that affects nothing: a write replaces `text` */
} ProcfsRow;

/* Process 1, unless the command has that id. It only shows in /proc, as the
 * parent of orphans. */
extern Process procfs_init;

/* Adds @rows to @folder. */
void procfs_add(Inode *folder, const ProcfsRow *rows);
/* Appends the text of @inode to @out. Returns 0 or a negative errno value. */
long procfs_read(const Inode *inode, Fifo *out);
/* Returns the size of @from, or a negative errno value. */
long procfs_write(Inode *inode, UserBytes *from);
/* Returns the open file that @link stands for, or NULL if it is ordinary. */
File *procfs_linked_file(const Inode *link);

#endif
