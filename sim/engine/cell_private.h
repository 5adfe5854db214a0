/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of a cell. cell.c takes events and steps the program,
 * cell_effects.c carries out its effects, cell_disk.c waits for its disk,
 * cell_cpu.c counts its work, cell_link.c has its links, cell_life.c handles
 * crashes and other faults, cell_output.c keeps results until all observers
 * have seen them, cell_ahead.c hands over several inputs at once. */
#ifndef SEEDBED_CELL_PRIVATE_H
#define SEEDBED_CELL_PRIVATE_H

#include "sim/engine/cell.h"

/* The fate of @fact, a SEND of this event, is known now. */
static inline void
cell_fate_known(Cell *cell, const Fact *fact)
{
    cell->out->facts.odd |= fact->fate.drop != FATE_NOT_DROPPED ||
                            fact->fate.unheard ||
                            (fact->fate.mattered & ~(uint32_t)NETEM_DELAY) != 0;
}

void cell_effects_apply(Cell *cell);
void cell_effects_datagram(Cell *cell, NodeId peer, Channel channel,
                           uint64_t seq, Bytes *bytes);
void cell_effects_release(Cell *cell, Token token, bool ok);
/* Drops the waiting effects for the stream @link. */
void cell_effects_drop_stream(Cell *cell, LinkId link);
/* Puts the probes that were released in this event before the effects of its
 * record. Call it after the step. */
void cell_effects_show_probes(Cell *cell);
void cell_disk_start_sync(Cell *cell, const Effect *effect, uint64_t seq);
/* Makes the @fact of a WRITE or SYNC show the paths of Linux programs. */
void cell_disk_name_paths(Cell *cell, Fact *fact);
/* States what a power loss has destroyed, if anything. */
void cell_disk_tell_loss(Cell *cell, const DiskLoss *loss);
void cell_disk_start_read(Cell *cell, const Effect *effect, uint64_t seq);
/* For a process that ends: its waiting operations lose the time that faults
 * added. Otherwise the disk would stay slow after it is healed. */
void cell_disk_abandon(Cell *cell);
/* Returns true if the SYNC with @token has not ended. */
bool cell_disk_syncs(const Cell *cell, Token token);
/* The same, but also true if that SYNC itself waits for another token. */
bool cell_token_pending(const Cell *cell, Token token);
/* Handle the end of a SYNC or READ. */
bool cell_disk_synced(Cell *cell, const Event *event);
bool cell_disk_read(Cell *cell, const Event *event);
void cell_child_spawn(Cell *cell, const Effect *effect);
void cell_child_signal(Cell *cell, Token token, int number);
/* Handle EVENT_CHILD_WAKE and EVENT_CHILD. */
void cell_child_wake(Cell *cell, const Event *event);
bool cell_child_input(Cell *cell, const Event *event);
void cell_effects_waiting_clear(CellWaiting *waiting);
COLD void cell_nonsense(Cell *cell, const char *format, ...)
    G_GNUC_PRINTF(2, 3);
COLD void cell_die(Cell *cell, const CarrierDeath *death);
void cell_end_process(Cell *cell);
/* Call it just before the program ends, whether or not a kernel goes on. */
void cell_note_end(Cell *cell);
/* Handle the events of cell_stop() and cell_configure(). */
bool cell_on_stop(Cell *cell, const Event *event);
void cell_on_late(Cell *cell, const Event *event);
bool cell_on_config(Cell *cell, const Event *event);
/* Tells the program that its order of a fault has taken effect. */
bool cell_on_obeyed(Cell *cell, const Event *event);
/* Handles the event of cell_block(). */
COLD void cell_on_block(Cell *cell);
/* If a block holds @event, takes it and returns true. */
COLD bool cell_block_holds(Cell *cell, const Event *event);
/* For a process that ends: drops its unsent datagrams, and moves its unread
 * messages to the inbox. */
void cell_block_forget(Cell *cell);
void cell_stop_program(Cell *cell);
/* Returns true if the program already got the current input in advance. */
bool cell_knows_answer(const Cell *cell);
/* Moves its effects into the output. Returns false if the program died of this
 * input; then it fills in @death. */
bool cell_take_answer(Cell *cell, CarrierDeath *death);
void cell_forget_answers(Cell *cell);
void cell_ahead_free(Cell *cell);
/* Returns the delay between two hosts, without jitter. */
SimTime cell_link_delay(const Cell *cell, NodeId from, NodeId to);
/* Returns true if packets to and from @peer take uplink and downlink. */
bool cell_link_is_remote(const Cell *cell, NodeId peer);
/* Returns the key `downlink` of host @id, in bytes/s. */
uint64_t cell_downlink_rate(const Scenario *scenario, NodeId id);
/* Returns NULL if @rate is 0. */
CellDownlink *cell_downlink_new(uint64_t rate);
void cell_downlink_free(CellDownlink *downlink);
/* Returns true if @event is dropped, or comes again when it has passed. */
bool cell_downlink_takes(Cell *cell, const Event *event);
/* Handles EVENT_BURST_PASSED. */
void cell_downlink_passed(Cell *cell, const Event *event);
/* States that the datagram of @event is dropped, and releases its bytes. */
void cell_drop_datagram(Cell *cell, const Event *event, const char *reason);
/* Returns true if a partition drops the packets from @peer. */
bool cell_link_cut_back(const Cell *cell, NodeId peer, CellLink *link);
/* Draws whether @config, which may be NULL, loses a packet that is no event. */
bool cell_link_loses(CellLink *link, const NetemConfig *config);
/* Like cell_link(), for a datagram of @size, which may travel @as_live. The
 * link may be a common one. */
CellLink *cell_link_for_datagram(Cell *cell, NodeId peer, size_t size,
                                 bool as_live);

static inline bool
cell_is_built_in(Channel channel)
{
    return channel <= CHANNEL_FORWARD && channel != CHANNEL_SCRIPT &&
           channel != CHANNEL_ECHO;
}

/* Returns true if all datagrams of @channel travel as between live nodes. */
static inline bool
cell_sends_as_live(const Cell *cell, Channel channel)
{
    const Scenario *scenario = cell->world->scenario;

    return scenario->datagrams_asked ? scenario->stream_datagrams
                                     : cell_is_built_in(channel);
}

/* Returns true if TCP does more for single packets than to keep their order. */
static inline bool
cell_link_is_rough(const NetemConfig *config)
{
    return (config->words & ~(uint32_t)NETEM_DELAY) != 0;
}
/* Frees the links that are idle. No caller may hold a link. */
COLD void cell_links_trim(Cell *cell);
/* Gives new random streams to all links. */
void cell_links_redraw(Cell *cell);
void cell_links_init(Cell *cell);
void cell_links_free(Cell *cell);
SimTime cell_explored(Cell *cell, SimTime at, uint64_t seq);

/* What a cell does if its carrier has a kernel, which outlives its
 * processes. */
typedef struct CellKernelOps {
    /* Kills, pauses or resumes the processes of a kernel. */
    void (*signal)(Cell *cell, CellProcesses processes);
    /* Before a start, takes the address and the image that faults have
     * chosen. */
    void (*renew)(Cell *cell);
    /* Handle EVENT_SIGNAL, and the HALT of a kernel that goes on. */
    void (*on_signal)(Cell *cell);
    void (*on_halt)(Cell *cell);
    /* Accounts for the current input of a kernel whose processes do not run. */
    void (*count_input)(Cell *cell);
    /* A datagram arrives at a kernel whose processes do not run. Returns the
     * reason to drop it, or NULL. */
    const char *(*drops)(Cell *cell, Channel channel);
    /* Returns how many whole requests of a known protocol @bytes have. */
    unsigned (*count_requests)(Slice bytes);
} CellKernelOps;

#endif
