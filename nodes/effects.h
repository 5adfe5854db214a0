/* SPDX-License-Identifier: Apache-2.0 */
/* What a node wants done: a list of effects.
 *
 * step() adds effects to the list with the functions below. When it has
 * returned, the host carries them out in list order.
 *
 * An effect may have to wait until something is safely on disk. Give it the
 * token of a SYNC:
 *
 *     effects_write(fx, "vote", 0, &vote, 1);
 *     effects_sync(fx, token, (const char *[]){"vote"}, 1);
 *     effects_send(fx, link, channel, &answer, 1)->after = token;
 *
 * - The SYNC has to come first, in this step or an earlier one. If it does not,
 *   the simulator reports a crash of the node.
 * - Effects behind a waiting one do not wait for it.
 * - When the SYNC is durable, all effects that wait for it are carried out in
 *   list order. Then the node gets INPUT_SYNCED.
 * - If the SYNC fails, they are dropped, and INPUT_SYNCED has an error. A SYNC
 *   that is dropped gets no answer of its own.
 * - If the node crashes, they are lost.
 * - This holds for probes, too: checks and traces get them only then.
 * - If a peer opens a stream, the waiting effects of an older stream with the
 *   same id are dropped.
 *
 * Bytes and file names are not copied. They must stay valid and unchanged until
 * the next input, because effects are carried out after step() has returned.
 * So never pass a local variable of step(). Pass constants, bytes of the input,
 * buffers that the node keeps, or memory of effects_alloc().
 * If a slice has an owner, the host may keep a reference for longer. Change
 * those bytes only while yours is the only reference.
 *
 * The functions that add an effect return it, so that you can set `after`. The
 * pointer is valid until the next effect is added. */
#ifndef SEEDBED_EFFECTS_H
#define SEEDBED_EFFECTS_H

#include "nodes/node.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The functions below say what each of them does. */
typedef enum EffectKind {
    EFFECT_SEND = 1,
    EFFECT_TIMER,
    EFFECT_WRITE,
    EFFECT_TRUNCATE,
    EFFECT_ALLOCATE,
    EFFECT_RENAME,
    EFFECT_REMOVE,
    EFFECT_SYNC, /* answered by INPUT_SYNCED */
    EFFECT_READ, /* answered by INPUT_READ */
    EFFECT_OPEN, /* answered by INPUT_LINK */
    EFFECT_CLOSE,
    EFFECT_PAUSE,
    EFFECT_SPAWN, /* answered by INPUT_CHILD */
    EFFECT_SIGNAL,
    EFFECT_LOCAL,
    EFFECT_PROBE,
    EFFECT_HALT,
} EffectKind;

#define PROBE_VALUES_MAX 6u /* values of one PROBE */
#define SYNC_FILES_MAX   8u /* files of one SYNC */

/* One effect. @kind says which member of the union is set. Programs add effects
 * with the functions below; hosts and tests read these members. */
typedef struct Effect {
    EffectKind kind;
    uint32_t part_count;
    Token after;  /* wait until this SYNC is durable; 0: do not wait */
    Slice *parts; /* SEND, WRITE: the bytes; SYNC: file names; SPAWN:
                   * arguments; LOCAL, HALT, PROBE: one slice */
    union {
        struct {
            LinkId link;
            Channel channel;
        } send;
        struct {
            TimerId id;
            SimTime at; /* on the node's monotonic clock */
        } timer;
        struct {
            const char *file;
            uint64_t offset; /* WRITE, READ */
            uint64_t size;   /* TRUNCATE, ALLOCATE, READ */
            Token token;     /* READ */
            const char *to;  /* RENAME */
        } disk;
        struct {
            Token token;
        } sync;
        struct {
            LinkId link;
            bool paused; /* PAUSE */
        } stream;
        struct {
            Token token;
            int number; /* SIGNAL */
        } child;
        struct {
            Channel to;
            Channel from; /* the sender; set by member_step() */
        } local;
        struct {
            uint32_t id; /* see probes.h */
            uint32_t count;
            uint64_t values[PROBE_VALUES_MAX];
        } probe;
    };
} Effect;

typedef struct Effects {
    Effect *items; /* the effects, in list order */
    unsigned count;
    unsigned capacity;
    struct EffectsBlock *blocks; /* the memory of effects_alloc() */
} Effects;

/* For hosts and tests: make an empty list, empty it after each step and keep
 * its memory for the next, and free its memory. A node program needs none of
 * the three. */
void effects_init(Effects *fx);
void effects_reset(Effects *fx);
void effects_clear(Effects *fx);

/* Returns @size bytes of memory, aligned to 16 bytes and not initialised. It is
 * valid until the effects of this step have been carried out; nobody frees it.
 * Hardly ever costs a malloc(). */
void *effects_alloc(Effects *fx, size_t size);

/* Sends @parts, one behind the other: as one datagram of at most DATAGRAM_MAX
 * bytes, or as the next bytes of a stream. Bytes for a stream that is not open
 * are dropped. For a stream, pass its own channel: a live peer always gets that
 * one. Here and below, the array @parts itself is copied. */
Effect *effects_send(Effects *fx, LinkId link, Channel channel,
                     const Slice *parts, unsigned part_count);
/* Sets timer @id to @at on the monotonic clock (Input.now). The node then gets
 * one INPUT_TIMER. Replaces the earlier deadline of that timer; SIM_NEVER
 * cancels it. */
Effect *effects_timer(Effects *fx, TimerId id, SimTime at);

/* Changes of files. None is durable before a SYNC or the node's next start. The
 * first three create the file if it is missing. If a change fails, because the
 * disk is full for instance, the next SYNC that covers it fails. The file then
 * grows no more, so a READ of bytes that could not be appended is short or
 * fails. */

/* Writes @parts, one behind the other, from byte @offset on. */
Effect *effects_write(Effects *fx, const char *file, uint64_t offset,
                      const Slice *parts, unsigned part_count);
/* Makes the file @size bytes long. New bytes are zero. */
Effect *effects_truncate(Effects *fx, const char *file, uint64_t size);
/* Reserves space: makes the file at least @size bytes long. New bytes are
 * zero. */
Effect *effects_allocate(Effects *fx, const char *file, uint64_t size);
/* Renames @from to @to in one atomic step, and replaces @to if it exists. Does
 * nothing if @from is missing. */
Effect *effects_rename(Effects *fx, const char *from, const char *to);
/* Does nothing if the file is missing. */
Effect *effects_remove(Effects *fx, const char *file);

/* Makes durable: all earlier changes of the content of @files (at most
 * SYNC_FILES_MAX, maybe none), and all earlier changes of the directory, that
 * is, which files exist and their names. @token must not be 0. Once a SYNC of a
 * file has failed, later ones of it fail too. */
Effect *effects_sync(Effects *fx, Token token, const char *const *files,
                     unsigned file_count);
/* Reads up to @size bytes from @offset on, with all earlier changes in them.
 * @token must not be 0. */
Effect *effects_read(Effects *fx, Token token, const char *file,
                     uint64_t offset, uint64_t size);

/* Opens a stream; @link comes from link_stream(). */
Effect *effects_open(Effects *fx, LinkId link);
/* Closes a stream. The peer still gets all bytes that were sent. The node hears
 * nothing more of the stream. */
Effect *effects_close(Effects *fx, LinkId link);
/* Stops taking bytes from a stream, or with @paused false goes on. Meanwhile
 * they wait at the peer, whose send buffer fills up. */
Effect *effects_pause(Effects *fx, LinkId link, bool paused);

/* Starts a child process. Leading @arguments of the form NAME=VALUE are added
 * to its environment, as with env(1). The others are the command, which is
 * searched in PATH, and its arguments. @token must not be 0, and must not be
 * used for another child before the exit has come.
 *
 * - Output comes as INPUT_CHILD, in pieces of any size. The order between
 *   stdout and stderr is not defined.
 * - After all output comes exactly one INPUT_CHILD with `exited`. Its status is
 *   the exit code, or 128 + n after signal n. It is 127 if the command was not
 *   found, and 126 if it cannot be run or resources are lacking; both come with
 *   one line on stderr.
 * - The child has its own process group. When the child exits, or the node ends
 *   for any reason, the whole group is killed.
 * - While the node is paused, its children run on and their inputs wait.
 *
 * The simulator knows only the commands that seedbed-scenario(5) lists. Any
 * other command fails the run. */
Effect *effects_spawn(Effects *fx, Token token, const Slice *arguments,
                      unsigned argument_count);
/* Sends signal @number, 1 to 64 as on Linux, to the child's process group. Does
 * nothing if the child has ended or is unknown. A child is still unknown while
 * its SPAWN waits for a SYNC. */
Effect *effects_signal(Effects *fx, Token token, int number);

/* Hands @bytes to another protocol of the same node, within this step and in
 * the order of the calls. Only for programs that are built on nodes/member.h,
 * which is not installed. */
Effect *effects_local(Effects *fx, Channel to, Slice bytes);
/* States a fact for checks and traces (probes.h): @count values, at most
 * PROBE_VALUES_MAX, and optional bytes in @payload. It changes nothing in the
 * run, except for PROBE_FAULT. */
Effect *effects_probe(Effects *fx, uint32_t id, const uint64_t *values,
                      unsigned count, Slice payload);
/* Names a rare event that good tests should meet, such as "recovers from a
 * peer". A sweep lists the events that have never @happened. So call it for
 * each with false at INPUT_START. @name is copied. A run counts 127 names. */
Effect *effects_sometimes(Effects *fx, const char *name, bool happened);
/* Ends the node. Effects behind this one, and those that still wait, are lost.
 * @reason, a line of at most 4096 bytes, goes into the trace or log. */
Effect *effects_halt(Effects *fx, const char *reason);

/* For hosts and tests: the total size of an effect's parts in bytes, and a copy
 * of them, one behind the other, in @out. */
size_t effects_parts_size(const Effect *effect);
void effects_parts_gather(const Effect *effect, uint8_t *out);
/* Returns true if @effect is a SEND, CLOSE or PAUSE for @link. */
bool effects_uses_link(const Effect *effect, LinkId link);

#ifdef __cplusplus
}
#endif

#endif
