/* SPDX-License-Identifier: Apache-2.0 */
/* A node program for tests of connections. The first byte of a client says what
 * the node does:
 *
 *   e  sends all bytes back
 *   k  keeps all bytes until a client leaves
 *   p  pauses the client
 *   w  writes one byte to the paused client
 *   r  resumes the paused client, and sends its further bytes back
 *   f  sends a flood of 6 MB
 *   c  sends the flood and closes
 *   h  sends the flood and halts
 *   n  logs the limit of open files that a child process has
 *
 * With any setting, it watches its clients and serves HTTP. */
#include <glib.h>
#include <stdio.h>
#include <string.h>

#include "nodes/effects.h"

typedef struct Mirror {
    uint8_t modes[NODE_ID_MAX + 1];
    LinkId paused;
    GSList *kept; /* Bytes */
} Mirror;

static void
answer(Effects *fx, LinkId link, Slice bytes)
{
    effects_send(fx, link, link_channel(link), &bytes, 1);
}

static void
flood(Effects *fx, LinkId link)
{
    const size_t size = 6000000;

    answer(fx, link,
           slice_of(memset(effects_alloc(fx, size), 'f', size), size));
}

static void
begin(Mirror *mirror, LinkId link, uint8_t mode, Effects *fx)
{
    switch (mode) {
    case 'p':
        mirror->paused = link;
        effects_pause(fx, link, true);
        answer(fx, link, slice_text("p"));
        break;
    case 'w':
        answer(fx, mirror->paused, slice_text("w"));
        break;
    case 'r':
        effects_pause(fx, mirror->paused, false);
        mirror->modes[link_peer(mirror->paused)] = 'e';
        break;
    case 'f':
        flood(fx, link);
        break;
    case 'c':
        flood(fx, link);
        effects_close(fx, link);
        break;
    case 'h':
        flood(fx, link);
        effects_halt(fx, "asked to");
        break;
    case 'n':
        effects_spawn(fx, 1,
                      (Slice[]){slice_text("sh"), slice_text("-c"),
                                slice_text("ulimit -n")},
                      3);
        break;
    default:
        break;
    }
}

static void
hear(Mirror *mirror, LinkId link, Slice bytes, Effects *fx)
{
    uint8_t *mode = &mirror->modes[link_peer(link)];

    g_assert(bytes.owner != NULL && bytes.owner->size == bytes.size);
    if (*mode == 0) {
        *mode = bytes.data[0];
        begin(mirror, link, *mode, fx);
    }
    if (*mode == 'e') {
        answer(fx, link, bytes);
    } else if (*mode == 'k') {
        mirror->kept = g_slist_prepend(mirror->kept, bytes_ref(bytes.owner));
    }
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Mirror *mirror = node;

    if (input->kind == INPUT_MESSAGE) {
        hear(mirror, input->message.link, input->message.bytes, fx);
    } else if (input->kind == INPUT_LINK && input->link.state == LINK_UP) {
        mirror->modes[link_peer(input->link.link)] = 0;
        fprintf(stderr, "mirror: up on channel %u\n",
                link_channel(input->link.link));
    } else if (input->kind == INPUT_LINK) {
        g_clear_slist(&mirror->kept, (GDestroyNotify)bytes_unref);
        fprintf(stderr, "mirror: %s\n",
                input->link.state == LINK_DOWN ? "down" : "reset");
    } else if (input->kind == INPUT_CHILD && !input->child.exited) {
        fprintf(stderr, "mirror: child %.*s", (int)input->child.bytes.size,
                (const char *)input->child.bytes.data);
    } else if (input->kind == INPUT_STOP) {
        effects_halt(fx, "stopped");
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    (void)error, (void)error_size;
    if (setup->traits != NULL && setup->config[0] != '\0') {
        setup->traits->watches_clients = setup->traits->serves_http = true;
    }
    return g_new0(Mirror, 1);
}

const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {
        NODE_ABI, "mirror", "for tests of connections", make, step, g_free};

    return &program;
}
