/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/duties/duty_install.h"

#include "sim/protocols/raft/duties/duty_links.h"

bool
duty_install_hears(DutyInstall *install, const DutyStep *step,
                   const RaftMessage *m)
{
    if (m->snapshot_reply.last_index != install->index) {
        return false;
    }
    if (!install->accepted) {
        install->sent = m->snapshot_reply.offset;
    }
    install->held = MIN(install->sent, m->snapshot_reply.offset);
    install->accepted = true;
    install->excused = false;
    install->quiet = 0;
    if (install->index != step->after.snapshot) {
        install->index = 0; /* the leader has to offer the newer one */
    }
    return m->snapshot_reply.done;
}

static void
on_sent(DutyInstall *install, const DutyStep *step, const DutyMessage *sent)
{
    const RaftMessage *m = &sent->raft;

    if (m->snapshot_request.data.size == 0) {
        DEMAND(step,
               m->snapshot_request.last_index == step->after.snapshot &&
                   m->snapshot_request.offset == 0 &&
                   (install->index != step->after.snapshot ||
                    install->quiet == RAFT_QUIET_HEARTBEATS),
               "duty-install", "offered node %u a snapshot out of turn",
               sent->peer);
        *install = (DutyInstall){.index = step->after.snapshot,
                                 .size = m->snapshot_request.size};
        return;
    }
    DEMAND(step,
           install->accepted && install->may_send &&
               m->snapshot_request.last_index == install->index &&
               m->snapshot_request.offset == install->sent,
           "duty-install",
           "sent node %u a snapshot from byte %" PRIu64 " out of turn",
           sent->peer, m->snapshot_request.offset);
    install->sent += m->snapshot_request.data.size;
    install->may_send = false;
    DEMAND(step, m->snapshot_request.done == (install->sent == install->size),
           "duty-install", "did not mark the end of a snapshot for node %u",
           sent->peer);
}

void
duty_install_judge(DutyInstall *install, const DutyStep *step, NodeId peer)
{
    const DutyLink *link = duty_links_to(step, peer);
    const Input *input = step->input;
    uint64_t window = RAFT_CHUNKS_AHEAD * step->settings.raft.snapshot_chunk;
    bool due;

    install->quiet +=
        install->index != 0 && step->timer == RAFT_TIMER_HEARTBEAT;
    install->excused |=
        input->kind == INPUT_CONFIG ||
        (input->kind == INPUT_READ &&
         (input->read.error != 0 || input->read.bytes.size == 0));
    DUTY_EACH (const DutyMessage, sent, step->sent) {
        if (sent->peer == peer && sent->raft.kind == RAFT_SNAPSHOT_REQUEST) {
            on_sent(install, step, sent);
        }
    }
    due = install->accepted && install->sent < install->size &&
          install->sent - install->held < window;
    install->may_send |= due;
    DEMAND(step,
           link != NULL && (!link->up || install->index != 0) &&
               install->quiet < RAFT_QUIET_HEARTBEATS,
           "duty-install", "did not offer node %u the snapshot that it needs",
           peer);
    DEMAND(step, !due || install->excused || step->after.reads > 0,
           "duty-install", "does not go on with the snapshot for node %u",
           peer);
}
