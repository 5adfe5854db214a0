/* SPDX-License-Identifier: Apache-2.0 */
/* What the simulator knows about nodes and clients that have a command. */
#ifndef SEEDBED_COMMANDS_COMPANION_H
#define SEEDBED_COMMANDS_COMPANION_H

#include "sim/companion/companion.h"
#include "sim/linux/kernel/mailbox.h"

/* Probes that are added to those of the kernel. */
enum {
    COMMANDS_PROBE_PANIC = 950, /* the line */
    COMMANDS_PROBE_VIOLATION,   /* the line that matches log.violation */
    COMMANDS_PROBE_BAD_HISTORY, /* why a line is no operation */
    COMMANDS_PROBE_BAD_MESSAGE, /* why a line is no message of Maelstrom */
    COMMANDS_PROBE_BAD_SDK,     /* a line for Antithesis that cannot be read */
    /* SdkKind, SdkOutcome; the name of an assertion, a NUL, its details */
    COMMANDS_PROBE_PROPERTY,
    COMMANDS_PROBE_APPLIED,   /* the index; the hash, if the line has one */
    COMMANDS_PROBE_BAD_INDEX, /* the line */
};

extern const Companion commands_companion;

/* Appends "ended with status 1" or "was killed by SIGSEGV" for a @status of
 * wait4(), or words for MAILBOX_HEALTH_LATE. */
void commands_companion_ending(GString *out, uint64_t status);
/* Returns @bytes as one line of valid text. The caller owns it. */
char *commands_companion_clean(Slice bytes);
/* Stores as much of that line as fits into the @size bytes of @out. */
void commands_companion_copy(char *out, size_t size, Slice bytes);

#endif
