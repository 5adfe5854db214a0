/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a JSON line of Antithesis's SDKs into a probe. */
#ifndef SEEDBED_SDK_LINE_H
#define SEEDBED_SDK_LINE_H

#include "nodes/effects.h"

typedef enum SdkKind {
    SDK_ALWAYS,
    SDK_ALWAYS_OR_UNREACHABLE,
    SDK_SOMETIMES,
    SDK_REACHABLE,
    SDK_UNREACHABLE,
} SdkKind;

typedef enum SdkOutcome { SDK_DECLARED, SDK_HELD, SDK_FAILED } SdkOutcome;

/* States COMMANDS_PROBE_PROPERTY, MAILBOX_TEMPLATE_SETUP, PROBE_PRINTED for an
 * event, COMMANDS_PROBE_BAD_SDK, or nothing. @line must stay valid as long as
 * @fx. */
void sdk_line_state(Slice line, Effects *fx);
/* Returns Property.kind for an SdkKind. */
const char *sdk_line_kind(uint64_t kind);

#endif
