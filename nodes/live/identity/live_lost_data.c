/* SPDX-License-Identifier: Apache-2.0 */
/* The identities and starts of data folders. */
#include "nodes/live/identity/live_lost_data.h"

#include <errno.h>
#include <string.h>
#include <sys/random.h>

#include "nodes/live/identity/live_lost_data_private.h"
#include "nodes/live/util/live_text_file.h"

#define NEEDS_CLUSTER "\nneeds CLUSTER\n"

static void
append(GString *out, const Identity *identity)
{
    for (unsigned i = 0; i < LIVE_IDENTITY_SIZE; i++) {
        g_string_append_printf(out, "%02x", identity->bytes[i]);
    }
}

/* Reads hexadecimal digits. Returns what follows them, or NULL if @text does
 * not begin with an identity. */
static const char *
parse(const char *text, Identity *identity)
{
    for (unsigned i = 0; i < 2 * LIVE_IDENTITY_SIZE; i++) {
        int digit = g_ascii_xdigit_value(text[i]);

        if (digit < 0) {
            return NULL;
        }
        identity->bytes[i / 2] =
            (uint8_t)((unsigned)identity->bytes[i / 2] << 4 | (unsigned)digit);
    }
    return same(identity, &unknown) ? NULL : text + 2 * LIVE_IDENTITY_SIZE;
}

static bool
is_end(const char *text)
{
    return text != NULL && text[strspn(text, "\r\n")] == '\0';
}

void
live_folders_draw(void *out, size_t size)
{
    while (getrandom(out, size, 0) < 0) {
        g_assert(errno == EINTR);
    }
}

static bool
store_identity(const LiveFolders *folders, GError **error)
{
    g_autoptr(GString) text = g_string_new(NULL);

    append(text, &folders->self);
    g_string_append(text, folders->needs_cluster ? NEEDS_CLUSTER : "\n");
    return live_lines_store(folders->self_path, false, text, error);
}

bool
live_folders_need_cluster(LiveFolders *folders, GError **error)
{
    folders->needs_cluster = true;
    return store_identity(folders, error);
}

/* Gives this folder a new identity. */
static bool
make_identity(LiveFolders *folders, GError **error)
{
    live_folders_draw(&folders->self, sizeof folders->self);
    return store_identity(folders, error);
}

static bool
open_self(LiveFolders *folders, GError **error)
{
    g_autofree char *text = live_lines_load(folders->self_path, false, error);
    const char *rest;

    if (text == NULL) {
        return false;
    }
    if (text[0] == '\0') {
        return make_identity(folders, error);
    }
    rest = parse(text, &folders->self);
    folders->needs_cluster = g_strcmp0(rest, NEEDS_CLUSTER) == 0;
    if (!folders->needs_cluster && !is_end(rest)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: expected 32 hexadecimal digits", folders->self_path);
        return false;
    }
    return true;
}

/* Adds this start to the file at @path. */
static bool
count_start(LiveFolders *folders, const char *path, GError **error)
{
    g_autofree char *text = live_lines_load(path, false, error);
    g_autoptr(GString) added = g_string_new(NULL);
    uint64_t word;
    unsigned wrong;

    if (text == NULL) {
        return false;
    }
    wrong = live_starts_parse(text, &folders->starts);
    if (wrong != 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s:%u: expected the number of the next start and 16 "
                    "hexadecimal digits",
                    path, wrong);
        return false;
    }
    live_folders_draw(&word, sizeof word);
    live_starts_add(&folders->starts, word);
    live_starts_print(&folders->starts, added);
    return live_lines_store(path, false, added, error);
}

/* Reads a line of PEERS. */
static bool
parse_peer(LiveFolders *folders, const char *line)
{
    char *end;
    guint64 id = g_ascii_strtoull(line, &end, 10);
    Identity identity = unknown;

    if (id < 1 || id > NODE_ID_MAX || *end != ' ' ||
        !is_end(parse(end + 1, &identity))) {
        return false;
    }
    if (id <= folders->capacity) {
        folders->peers[id].identity = identity;
    }
    folders->largest = MAX(folders->largest, (NodeId)id);
    return true;
}

/* Reads a line of PEER-STARTS. It applies only to a peer that still has this
 * identity. */
static bool
parse_peer_start(LiveFolders *folders, const char *line)
{
    Identity identity = unknown;
    const char *rest = parse(line, &identity);
    LiveStart start;

    if (rest == NULL || *rest != ' ' || !live_start_parse(rest + 1, &start)) {
        return false;
    }
    for (NodeId id = 1; id <= folders->capacity; id++) {
        if (same(&folders->peers[id].identity, &identity)) {
            folders->peers[id].start = start;
        }
    }
    return true;
}

/* Reads the lines of a file with @parse_line. */
static bool
open_lines(LiveFolders *folders, const char *path,
           bool (*parse_line)(LiveFolders *folders, const char *line),
           const char *expected, GError **error)
{
    g_autofree char *text = live_lines_load(path, true, error);
    g_auto(GStrv) lines = NULL;

    if (text == NULL) {
        return false;
    }
    lines = g_strsplit(text, "\n", -1);
    for (unsigned i = 0; lines[i] != NULL; i++) {
        if (lines[i][0] != '\0' && !parse_line(folders, lines[i])) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                        "%s:%u: expected %s", path, i + 1, expected);
            return false;
        }
    }
    return true;
}

static bool
store_peers(const LiveFolders *folders, GError **error)
{
    g_autoptr(GString) text = g_string_new(NULL);

    for (NodeId id = 1; id <= folders->capacity; id++) {
        if (!same(&folders->peers[id].identity, &unknown)) {
            g_string_append_printf(text, "%u ", id);
            append(text, &folders->peers[id].identity);
            g_string_append_c(text, '\n');
        }
    }
    return live_lines_try_store(folders->peers_path, true, text, error);
}

static bool
store_peer_starts(const LiveFolders *folders, GError **error)
{
    g_autoptr(GString) text = g_string_new(NULL);

    for (NodeId id = 1; id <= folders->capacity; id++) {
        if (folders->peers[id].start.number != 0) {
            append(text, &folders->peers[id].identity);
            g_string_append_c(text, ' ');
            live_start_print(folders->peers[id].start, text);
            g_string_append_c(text, '\n');
        }
    }
    return live_lines_try_store(folders->peer_starts_path, true, text, error);
}

/* Files of earlier versions have none. */
static bool
add_checksums(const LiveFolders *folders, GError **error)
{
    return store_identity(folders, error) && store_peers(folders, error) &&
           store_peer_starts(folders, error);
}

static bool
require(const char *path, GError **error)
{
    if (!g_file_test(path, G_FILE_TEST_EXISTS)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_NOENT,
                    "%s was removed; see LOST DATA in seedbed-node(1)", path);
        return false;
    }
    return true;
}

LiveFolders *
live_folders_open(const char *directory, NodeId self, unsigned node_count,
                  unsigned founders, GError **error)
{
    LiveFolders *folders = g_new0(LiveFolders, 1);
    g_autofree char *starts = g_build_filename(directory, "STARTS", NULL);
    g_autofree char *cluster = g_build_filename(directory, "CLUSTER", NULL);
    /* CLUSTER is made last. If it exists, IDENTITY and STARTS did, too. */
    bool known = live_membership_known(directory);

    folders->directory = g_strdup(directory);
    folders->membership = (LiveMembership){
        .self = self, .node_count = node_count, .founders = founders};
    folders->self_path = g_build_filename(directory, "IDENTITY", NULL);
    folders->peers_path = g_build_filename(directory, "PEERS", NULL);
    folders->peer_starts_path =
        g_build_filename(directory, "PEER-STARTS", NULL);
    folders->node_count = node_count;
    folders->capacity = live_config_capacity(node_count);
    folders->peers = g_new0(Peer, folders->capacity + 1);
    if ((known && !require(folders->self_path, error)) ||
        (known && !require(starts, error)) || !open_self(folders, error) ||
        (folders->needs_cluster && !require(cluster, error)) ||
        !open_lines(folders, folders->peers_path, parse_peer,
                    "a node's number and 32 hexadecimal digits", error) ||
        !open_lines(folders, folders->peer_starts_path, parse_peer_start,
                    "an identity and a start", error) ||
        !live_membership_check(directory, &folders->membership,
                               folders->largest, error) ||
        !add_checksums(folders, error) ||
        !count_start(folders, starts, error) ||
        !live_folders_open_cluster(folders, error)) {
        g_clear_pointer(&folders, live_folders_free);
    }
    return folders;
}

void
live_folders_free(LiveFolders *folders)
{
    if (folders != NULL) {
        g_free(folders->directory);
        g_free(folders->self_path);
        g_free(folders->peers_path);
        g_free(folders->peer_starts_path);
        g_free(folders->peers);
        g_free(folders);
    }
}

void
live_folders_note(const LiveFolders *folders, NodeId peer,
                  uint8_t note[LIVE_FOLDER_NOTE_SIZE])
{
    memcpy(note, &folders->self, LIVE_IDENTITY_SIZE);
    memcpy(note + LIVE_IDENTITY_SIZE, &folders->peers[peer].identity,
           LIVE_IDENTITY_SIZE);
}

void
live_folders_note_starts(const LiveFolders *folders, NodeId peer,
                         uint8_t note[LIVE_STARTS_NOTE_SIZE])
{
    live_starts_put(&folders->starts, note);
    live_start_put(folders->peers[peer].start, note + LIVE_STARTS_SIZE);
}

/* Stores the folder of @peer, unless one is known. Returns false on errors. */
static bool
remember(LiveFolders *folders, NodeId peer, const Identity *identity)
{
    Identity *known = &folders->peers[peer].identity;

    if (!same(known, &unknown) || same(identity, &unknown) ||
        live_folders_spare(folders)) {
        return true;
    }
    *known = *identity;
    if (!store_peers(folders, NULL)) {
        *known = unknown;
        return false;
    }
    return true;
}

LiveFolderVerdict
live_folders_judge(LiveFolders *folders, NodeId peer, Slice note)
{
    Identity *known = &folders->peers[peer].identity;
    Identity theirs, mine;

    if (note.size != LIVE_FOLDER_NOTE_SIZE) {
        return LIVE_FOLDER_BAD_NOTE;
    }
    memcpy(&theirs, note.data, sizeof theirs);
    memcpy(&mine, note.data + LIVE_IDENTITY_SIZE, sizeof mine);
    if (!same(known, &unknown) && !same(known, &theirs)) {
        return LIVE_FOLDER_PEER_LOST; /* what it says of this node is no news */
    }
    if (!same(&mine, &unknown) && !same(&mine, &folders->self)) {
        return LIVE_FOLDER_SELF_LOST;
    }
    return remember(folders, peer, &theirs) ? LIVE_FOLDER_GOOD
                                            : LIVE_FOLDER_NOT_STORED;
}

LiveFolderVerdict
live_folders_judge_starts(LiveFolders *folders, NodeId peer, Slice note)
{
    Peer *known = &folders->peers[peer];
    LiveStart before = known->start;
    LiveStarts theirs;

    if (note.size != LIVE_STARTS_NOTE_SIZE ||
        (same(&known->identity, &unknown) && !live_folders_spare(folders))) {
        return LIVE_FOLDER_BAD_NOTE;
    }
    if (!live_starts_include(&folders->starts,
                             live_start_get(note.data + LIVE_STARTS_SIZE))) {
        /* If the new identity cannot be stored, the next start detects the old
         * copy again. */
        make_identity(folders, NULL);
        return LIVE_FOLDER_SELF_OLD;
    }
    live_starts_get(note.data, &theirs);
    if (!live_starts_include(&theirs, before)) {
        return LIVE_FOLDER_PEER_OLD;
    }
    if (theirs.newest != before.number && !live_folders_spare(folders)) {
        known->start = live_starts_newest(&theirs);
        if (!store_peer_starts(folders, NULL)) {
            known->start = before;
            return LIVE_FOLDER_NOT_STORED;
        }
    }
    return LIVE_FOLDER_GOOD;
}

/* ---- folders that peers have met ---- */

unsigned
live_folders_known(const LiveFolders *folders)
{
    unsigned count = 0;

    for (NodeId id = 1; id <= folders->capacity; id++) {
        count += !same(&folders->peers[id].identity, &unknown);
    }
    return count;
}

size_t
live_folders_note_peers(const LiveFolders *folders,
                        uint8_t note[LIVE_PEERS_NOTE_MAX])
{
    size_t size = 0;

    for (NodeId id = 1; id <= folders->capacity && size < LIVE_PEERS_NOTE_MAX;
         id++) {
        memcpy(note + size, &folders->peers[id].identity, LIVE_IDENTITY_SIZE);
        size += LIVE_IDENTITY_SIZE;
    }
    return size;
}

LiveFolderVerdict
live_folders_learn(LiveFolders *folders, Slice note)
{
    /* Without the file CLUSTER, PEERS tells the number of peer lines. */
    NodeId last =
        folders->unconfirmed ? folders->node_count : folders->capacity;

    if (note.size % LIVE_IDENTITY_SIZE != 0) {
        return LIVE_FOLDER_BAD_NOTE;
    }
    for (NodeId id = 1; id <= last && note.size > 0; id++) {
        Identity identity;

        memcpy(&identity, note.data, sizeof identity);
        note = slice_sub(note, sizeof identity, SIZE_MAX);
        if (id != folders->membership.self &&
            !remember(folders, id, &identity)) {
            return LIVE_FOLDER_NOT_STORED;
        }
    }
    return LIVE_FOLDER_GOOD;
}
