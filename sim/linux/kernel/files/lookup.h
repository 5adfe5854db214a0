/* SPDX-License-Identifier: Apache-2.0 */
/* From a path to an inode. */
#ifndef SEEDBED_LOOKUP_H
#define SEEDBED_LOOKUP_H

#include "sim/linux/kernel/files/inode.h"

/* What to do if the last name of a path is a symbolic link. */
typedef enum LookupLink {
    LOOKUP_FOLLOW,
    LOOKUP_NO_FOLLOW, /* unless a slash comes after it */
    LOOKUP_ENTRY,     /* never follow it: the call changes the entry */
} LookupLink;

/* Where a path leads. It holds no references, so it is void after a wait. */
struct Lookup {
    Inode
        *folder;  /* of the last name; NULL if that is no entry, such as ".." */
    Inode *inode; /* NULL: there is no such entry */
    File *file;   /* for a link in /proc to a file without an inode */
    bool slash;   /* after the last name */
    char name[NAME_MAX + 1];
};

/* Returns the folder that "/" means to the current process. */
Inode *lookup_root(void);
/* Walks along @path, a text of the kernel, from @start if it is relative.
 * Returns 0, also if only the last name is missing, or a negative errno
 * value. */
long lookup_walk(Inode *start, const char *path, LookupLink link, Lookup *out);
/* The same from the folder of the descriptor @at, or AT_FDCWD. */
long lookup_at(int at, const char *path, LookupLink link, Lookup *out);
/* As lookup_at(), with the RESOLVE_ flags @rules. */
long lookup_with_rules(int at, const char *path, LookupLink link,
                       unsigned rules, Lookup *out);

/* As lookup_walk(), with the RESOLVE_ flags @rules. */
long lookup_from(Inode *start, const char *path, LookupLink link,
                 unsigned rules, Lookup *out);

/* These take a text of the program, and fail as the system call should. */
void lookup_user(int at, const char *path, LookupLink link, Lookup *out);
/* The path must exist. @flags may have AT_SYMLINK_NOFOLLOW and
 * AT_EMPTY_PATH. */
void lookup_existing(int at, const char *path, int flags, Lookup *out);
/* Return the inode of an existing path or of a descriptor. Return NULL for a
 * file without an inode, such as a socket. */
Inode *lookup_inode(int at, const char *path, int flags);
Inode *lookup_descriptor(int fd);

#endif
