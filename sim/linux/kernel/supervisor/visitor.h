/* SPDX-License-Identifier: Apache-2.0 */
/* Runs one more command beside that of the node, after the run has ended. Its
 * processes have Process.is_visitor: faults and the end of the node's command
 * do not hit them, and they are not stated as processes of the node. */
#ifndef SEEDBED_VISITOR_H
#define SEEDBED_VISITOR_H

#include "sim/linux/kernel/base/thread.h"

/* Handles the @bytes of an input from MAILBOX_CHANNEL_VISIT. A second end of
 * standard input kills the visitor, and the next input begins another. */
void visitor_input(Slice bytes);

#endif
