/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes of libvoidstar.so, which the SDKs of Antithesis load. Run as a
 * program, the same file writes its argument to VOIDSTAR_QUIET. */
#ifndef SEEDBED_VOIDSTAR_H
#define SEEDBED_VOIDSTAR_H

#include "sim/linux/kernel/mailbox.h"

#define VOIDSTAR_LINES MAILBOX_SDK_FOLDER "/sdk.jsonl"
#define VOIDSTAR_QUIET MAILBOX_SDK_FOLDER "/.quiet"

extern const char voidstar_begin[] __attribute__((visibility("hidden")));
extern const char voidstar_end[] __attribute__((visibility("hidden")));

#endif
