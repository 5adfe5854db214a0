/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the watchers of files and folders what has happened. */
#ifndef SEEDBED_INOTIFY_H
#define SEEDBED_INOTIFY_H

#include <sys/cdefs.h> /* the next header needs it */
#include <sys/inotify.h>

#include "sim/linux/kernel/files/lookup.h"

/* The settings in /proc/sys/fs/inotify. The last two are for each user. */
extern int inotify_events_max, inotify_queues_max, inotify_watches_max;

/* Reports @event, such as IN_MODIFY, for @inode and its folder. */
void inotify_file(Inode *inode, uint32_t event);
/* Reports IN_CREATE or IN_DELETE of @inode for the folder of @place. */
void inotify_entry(const Lookup *place, const Inode *inode, uint32_t event);
/* Reports that the number of links of @inode has changed. */
void inotify_links(Inode *inode);
/* Reports that from->inode has moved. @replaced may be NULL. */
void inotify_move(const Lookup *from, const Lookup *to, Inode *replaced);
/* Ends the watches of @inode if it has no name and is not open. Keep a
 * reference. */
void inotify_release(Inode *inode);

#endif
