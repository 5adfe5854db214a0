/* SPDX-License-Identifier: Apache-2.0 */
/* Names for what can happen to a packet. */
#include "netmodel/fate.h"

static const char *const drops[FATE_DROPS] = {
    [FATE_NOT_DROPPED] = "delivered",       [FATE_LOSS] = "loss",
    [FATE_QUEUE_FULL] = "queue-full",       [FATE_MTU] = "mtu",
    [FATE_PARTITION] = "partition",         [FATE_NO_LINK] = "no-link",
    [FATE_NODE_DOWN] = "node-down",         [FATE_CHECKSUM] = "checksum",
    [FATE_NO_CONNECTION] = "no-connection",
};

void
fate_verify(Fate *fate)
{
    unsigned sound = 0;

    for (unsigned i = 0; i < fate->copy_count; i++) {
        if (!fate->copies[i].corrupt) {
            fate->copies[sound++] = fate->copies[i];
        }
    }
    for (unsigned i = sound; i < fate->copy_count; i++) {
        fate->copies[i] = (FateCopy){0};
    }
    if (sound == 0 && fate->copy_count > 0) {
        fate->drop = FATE_CHECKSUM;
    }
    fate->copy_count = sound;
}

const char *
fate_drop_text(FateDrop drop)
{
    g_assert((unsigned)drop < FATE_DROPS);
    return drops[drop];
}
