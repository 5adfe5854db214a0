/* SPDX-License-Identifier: Apache-2.0 */
/* The kernel's side of the mailbox: settings, effects, virtual time and random
 * numbers. */
#ifndef SEEDBED_BORDER_H
#define SEEDBED_BORDER_H

#include "sim/linux/kernel/base/base.h"

#define BORDER_MAILBOX ((Mailbox *)MAILBOX_ADDRESS)
/* The most bytes of effects that one system call may add. */
#define BORDER_CALL_BYTES_MAX ((size_t)64 << 20)

/* The monotonic clock. Calls and readings advance it, so that it may be up to
 * BORDER_STEP ahead of the last input. */
extern SimTime border_now;
extern bool border_first_boot; /* of the node, or of its new container */
#define BORDER_STEP (200 * SIM_US)

/* Returns the time for work that usually takes @time. If the engine charges
 * the costs of nodes.cpu, only so much is left that loops still end. */
SimTime border_cost(SimTime time);

SimTime border_wall(void);
/* NULL, or returns how far programs have set the wall clock ahead. */
extern int64_t (*border_wall_correction)(void);
/* Returns the next random number of the node. */
uint64_t border_random(void);
void border_random_fill(void *out, size_t size);

/* Returns the value of the setting @key that follows the value @previous, or
 * the first if that is NULL. Returns NULL if there is no more. Call it
 * only through setting_readers.h. */
const char *border_setting(const char *key, const char *previous);
/* Copies new settings, which have the form of Mailbox.settings. */
void border_replace_settings(Slice bytes);

/* Adds an effect whose members are zero, for the caller to fill in. If @size is
 * not 0, it has one part of that size with a copy of @bytes. If @bytes is NULL,
 * the caller writes them to border_payload(). */
Effect *border_effect(EffectKind kind, const void *bytes, size_t size);
void *border_payload(const Effect *effect);
/* Returns a copy that effects may point to, or only the room if @bytes is NULL.
 * It is valid until the step ends. */
void *border_keep(const void *bytes, size_t size);
void border_probe(uint32_t id, const uint64_t *values, unsigned count,
                  const void *payload, size_t size);
/* States a probe. The last arguments initialise @member of MailboxFields. */
#define BORDER_PROBE(id, member, payload, size, ...)                           \
    border_probe(                                                              \
        id, (const uint64_t *)&(MailboxFields){.member = {__VA_ARGS__}},       \
        sizeof((MailboxFields){0}.member) / (sizeof(uint64_t)), payload, size)

/* Returns false if the step has used its room for effects. */
bool border_has_room(void);
/* Returns false if the step has used its time or its room. */
bool border_may_go_on(void);
/* Advances the clock to @time and returns true, if the step lasts that long. */
bool border_skip_to(SimTime time);
/* The next input comes at @deadline at the latest. */
void border_end_step(SimTime deadline);
/* Waits for the carrier. Returns true if it orders a snapshot, and false if it
 * has an input. */
bool border_await_snapshot(void);
/* NULL, or is called at the end of each step, unless the machine halts. */
extern void (*border_on_exchange)(void);
/* Begins a step, and returns its input, which is valid until the step ends. */
const Input *border_start(void);
/* Lets the carrier do something, and waits for that. */
void border_request(MailboxRequest request);
/* Is called at the end of a step in which the carrier wants a core file. */
extern void (*border_give_core)(void);
/* Adds a system call or a signal to the hash that goes into the digest. */
void border_hash(int thread, long number, long result, uintptr_t address);
/* Adds bytes that leave only as a probe. */
void border_hash_bytes(const uint8_t *bytes, size_t size);

/* Ends the node and makes the verdict unknown. */
PRINTF(3)
_Noreturn void border_defeat(MailboxDefeat kind, uintptr_t address,
                             const char *format, ...);
/* Returns the number of system calls since the kernel has started. */
uint64_t border_call_count(void);

#endif
