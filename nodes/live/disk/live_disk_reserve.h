/* SPDX-License-Identifier: Apache-2.0 */
/* The file RESERVE holds the space that a start needs for the host's own files.
 * So a node can start on a full disk. The file has no content that matters, and
 * errors are ignored. The caller has locked @directory. */
#ifndef SEEDBED_LIVE_DISK_RESERVE_H
#define SEEDBED_LIVE_DISK_RESERVE_H

/* Gives the space back. Call it before a start writes anything. */
void live_reserve_release(const char *directory);
/* Takes the space, or as much of it as is free. */
void live_reserve_take(const char *directory);

#endif
