/* SPDX-License-Identifier: Apache-2.0 */
/* The disks of raft_net.h: files in memory. */
#include <string.h>

#include "tests/nodes/raft/raft_net_private.h"

static File *
find_file(Node *node, const char *name, bool create)
{
    File *file;

    for (guint i = 0; i < node->files->len; i++) {
        file = g_ptr_array_index(node->files, i);
        if (strcmp(file->name, name) == 0) {
            return file;
        }
    }
    if (!create) {
        return NULL;
    }
    file = g_new0(File, 1);
    g_strlcpy(file->name, name, sizeof(file->name));
    file->now = g_byte_array_new();
    g_ptr_array_add(node->files, file);
    return file;
}

void
raft_net_file_free(gpointer data)
{
    File *file = data;

    if (file->now != NULL) {
        g_byte_array_unref(file->now);
    }
    if (file->durable != NULL) {
        g_byte_array_unref(file->durable);
    }
    g_free(file);
}

static GByteArray *
copy_bytes(GByteArray *from)
{
    GByteArray *to = g_byte_array_sized_new(from->len);

    g_byte_array_append(to, from->data, from->len);
    return to;
}

static void
write_file(Node *node, const Effect *effect)
{
    size_t size = effects_parts_size(effect);
    uint64_t end = effect->disk.offset + size;
    File *file;
    guint old;

    file = find_file(node, effect->disk.file, true);
    old = file->now->len;
    if (end > old) {
        g_byte_array_set_size(file->now, (guint)end);
        memset(file->now->data + old, 0, end - old);
    }
    effects_parts_gather(effect, file->now->data + effect->disk.offset);
}

static void
begin_sync(RaftNet *net, NodeId id, const Effect *effect)
{
    Node *node = &net->nodes[id];
    Syncing syncing = {effect->sync.token,
                       g_ptr_array_new_with_free_func(raft_net_file_free)};
    Input input = {.kind = INPUT_SYNCED};

    for (unsigned i = 0; i < effect->part_count; i++) {
        File *file =
            find_file(node, (const char *)effect->parts[i].data, false);

        if (file != NULL) {
            File *copy = g_new0(File, 1);

            memcpy(copy->name, file->name, sizeof(copy->name));
            copy->now = copy_bytes(file->now);
            g_ptr_array_add(syncing.files, copy);
        }
    }
    g_array_append_val(node->syncing, syncing);
    if (node->hold_syncs) {
        g_array_append_val(node->held, effect->sync.token);
        return;
    }
    input.synced.token = effect->sync.token;
    raft_net_event_later(net, id, net->sync_delay, input, NULL);
}

void
raft_net_end_sync(RaftNet *net, NodeId id, Token token)
{
    Node *node = &net->nodes[id];

    for (guint i = 0; i < node->syncing->len; i++) {
        Syncing *syncing = &g_array_index(node->syncing, Syncing, i);

        if (syncing->token != token) {
            continue;
        }
        for (guint j = 0; j < syncing->files->len; j++) {
            File *copy = g_ptr_array_index(syncing->files, j);
            File *file = find_file(node, copy->name, false);

            if (file != NULL) {
                if (file->durable != NULL) {
                    g_byte_array_unref(file->durable);
                }
                file->durable = g_steal_pointer(&copy->now);
            }
        }
        g_ptr_array_unref(syncing->files);
        g_array_remove_index(node->syncing, i);
        break;
    }
    for (guint i = 0; i < node->waiting->len;) {
        Waiting waiting = g_array_index(node->waiting, Waiting, i);

        if (waiting.after == token) {
            g_array_remove_index(node->waiting, i);
            raft_net_transmit(net, id, waiting.link, waiting.channel,
                              waiting.bytes);
        } else {
            i++;
        }
    }
}

void
raft_net_disk_effect(RaftNet *net, NodeId id, const Effect *effect)
{
    Node *node = &net->nodes[id];
    Input input;
    File *file;

    switch (effect->kind) {
    case EFFECT_WRITE:
        write_file(node, effect);
        break;
    case EFFECT_TRUNCATE:
    case EFFECT_ALLOCATE:
        g_assert_not_reached(); /* Raft uses neither of these */
    case EFFECT_RENAME:
        file = find_file(node, effect->disk.to, false);
        if (file != NULL) {
            g_ptr_array_remove(node->files, file);
        }
        file = find_file(node, effect->disk.file, false);
        if (file != NULL) {
            g_strlcpy(file->name, effect->disk.to, sizeof(file->name));
        }
        break;
    case EFFECT_REMOVE:
        file = find_file(node, effect->disk.file, false);
        if (file != NULL) {
            g_ptr_array_remove(node->files, file);
        }
        break;
    case EFFECT_SYNC:
        begin_sync(net, id, effect);
        break;
    case EFFECT_READ: {
        Bytes *bytes = NULL;

        file = find_file(node, effect->disk.file, false);
        input = (Input){.kind = INPUT_READ};
        input.read.token = effect->disk.token;
        input.read.error = file == NULL ? 2 : 0;
        if (file != NULL) {
            uint64_t offset = MIN(effect->disk.offset, file->now->len);

            bytes = bytes_copy(file->now->data + offset,
                               MIN(effect->disk.size, file->now->len - offset));
            input.read.bytes = slice_bytes(bytes);
        }
        raft_net_event_later(net, id, 1000, input, bytes);
        break;
    }
    default:
        g_assert_not_reached();
    }
}

void
raft_net_disk_crash(Node *node)
{
    for (guint i = 0; i < node->waiting->len; i++) {
        bytes_unref(g_array_index(node->waiting, Waiting, i).bytes);
    }
    g_array_set_size(node->waiting, 0);
    for (guint i = 0; i < node->syncing->len; i++) {
        g_ptr_array_unref(g_array_index(node->syncing, Syncing, i).files);
    }
    g_array_set_size(node->syncing, 0);
    g_array_set_size(node->held, 0);
    for (guint i = 0; i < node->files->len;) {
        File *file = g_ptr_array_index(node->files, i);

        if (file->durable == NULL) {
            g_ptr_array_remove_index(node->files, i);
            continue;
        }
        g_byte_array_unref(file->now);
        file->now = copy_bytes(file->durable);
        i++;
    }
}

void
raft_net_disk_restart(Node *node)
{
    for (guint i = 0; i < node->files->len; i++) {
        File *file = g_ptr_array_index(node->files, i);

        g_byte_array_unref(file->now);
        file->now = copy_bytes(file->durable);
    }
}

void
raft_net_hold_syncs(RaftNet *net, NodeId id, bool hold)
{
    Node *node = &net->nodes[id];

    node->hold_syncs = hold;
    if (!hold) {
        for (guint i = 0; i < node->held->len; i++) {
            Input input = {.kind = INPUT_SYNCED};

            input.synced.token = g_array_index(node->held, Token, i);
            raft_net_event_later(net, id, net->sync_delay, input, NULL);
        }
        g_array_set_size(node->held, 0);
    }
}

GByteArray *
raft_net_file(RaftNet *net, NodeId id, const char *name)
{
    File *file = find_file(&net->nodes[id], name, false);

    return file == NULL ? NULL : file->durable;
}

void
raft_net_forget_file(RaftNet *net, NodeId id, const char *name)
{
    File *file = find_file(&net->nodes[id], name, false);

    g_assert(file != NULL);
    g_ptr_array_remove(net->nodes[id].files, file);
}

unsigned
raft_net_file_count(const RaftNet *net, NodeId id)
{
    return net->nodes[id].files->len;
}

const char *
raft_net_last_file(RaftNet *net, NodeId id, const char *prefix)
{
    const char *last = NULL;

    for (guint i = 0; i < net->nodes[id].files->len; i++) {
        File *file = g_ptr_array_index(net->nodes[id].files, i);

        if (g_str_has_prefix(file->name, prefix) &&
            (last == NULL || strcmp(last, file->name) < 0)) {
            last = file->name;
        }
    }
    return last;
}
