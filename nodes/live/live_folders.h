/* SPDX-License-Identifier: Apache-2.0 */
/* Notices a node that comes back without its data folder, or with an older copy
 * of it: its volume was not mounted, somebody deleted the folder or restored a
 * backup. Such a node has forgotten votes and entries that it acknowledged, so
 * it must not take part: committed writes could be lost.
 *
 * Each data folder gets a random identity when it is made, and lists its starts
 * (live_starts.h). A node remembers the identity and the latest start of each
 * peer's folder. On each connection for datagrams, the first two frames are
 * notes. Each of them has what the sender knows of its own folder, and what it
 * remembers of the receiver's:
 *
 *   LIVE_CHANNEL_FOLDERS  both identities
 *   LIVE_CHANNEL_STARTS   the sender's starts, and one start of the receiver
 *
 * A node believes a peer that it has lost its own folder only if it does not
 * remember another folder of that peer. So a node of another cluster that was
 * given a wrong address is refused and stops nobody.
 *
 * A folder that turns out to be an older copy gets a new identity. By that it
 * stays excluded however often it is started.
 *
 *   IDENTITY     32 hexadecimal digits
 *   STARTS       see live_starts.h
 *   PEERS        a line for each known peer: its number and its identity
 *   PEER-STARTS  a line for each of them: its identity and its latest start
 *
 * Their lines have checksums (live_lines.h).
 *
 * Nodes of earlier versions send no note about starts, or none at all. They are
 * accepted, and ignore the notes that they don't know. */
#ifndef SEEDBED_LIVE_FOLDERS_H
#define SEEDBED_LIVE_FOLDERS_H

#include <glib.h>

#include "nodes/live/live_starts.h"
#include "nodes/node.h"

#define LIVE_IDENTITY_SIZE    16u
#define LIVE_FOLDER_NOTE_SIZE (2 * LIVE_IDENTITY_SIZE)
#define LIVE_STARTS_NOTE_SIZE (LIVE_STARTS_SIZE + LIVE_START_SIZE)

typedef struct LiveFolders LiveFolders;

typedef enum LiveFolderVerdict {
    LIVE_FOLDER_GOOD = 1,
    LIVE_FOLDER_BAD_NOTE,   /* it has the wrong size, or comes too early */
    LIVE_FOLDER_PEER_LOST,  /* the peer has another folder than before */
    LIVE_FOLDER_PEER_OLD,   /* the peer has an older copy of its folder */
    LIVE_FOLDER_SELF_LOST,  /* the peer remembers another folder of this node */
    LIVE_FOLDER_SELF_OLD,   /* the peer remembers a start that is not listed */
    LIVE_FOLDER_NOT_STORED, /* news of a peer could not be written down */
} LiveFolderVerdict;

/* Reads the files of @directory, makes IDENTITY in a new folder, and adds this
 * start to STARTS. The caller frees the result. On an error, returns NULL and
 * sets @error: G_OPTION_ERROR if the folder belongs to another node or to a
 * cluster of another size (live_membership.h). */
LiveFolders *live_folders_open(const char *directory, NodeId self,
                               unsigned node_count, unsigned founders,
                               GError **error);
void live_folders_free(LiveFolders *folders);
/* Writes the notes for @peer. */
void live_folders_note(const LiveFolders *folders, NodeId peer,
                       uint8_t note[LIVE_FOLDER_NOTE_SIZE]);
void live_folders_note_starts(const LiveFolders *folders, NodeId peer,
                              uint8_t note[LIVE_STARTS_NOTE_SIZE]);
/* Judges a @note of @peer. News in it is stored durably first, with one write
 * for each new peer and for each start of a peer. */
LiveFolderVerdict live_folders_judge(LiveFolders *folders, NodeId peer,
                                     Slice note);
LiveFolderVerdict live_folders_judge_starts(LiveFolders *folders, NodeId peer,
                                            Slice note);

#endif
