/* SPDX-License-Identifier: Apache-2.0 */
/* How sim/seedbed_test/stacks asks a kernel for stacks. The order takes the
 * place of Mailbox.points, because an input would change the run before the
 * request. */
#ifndef SEEDBED_STACK_WIRE_H
#define SEEDBED_STACK_WIRE_H

/* Two numbers and a newline follow: a link, and the send on it after which the
 * runtime is asked, from 1. With link 0, the second is 1 to hook Node.js. */
#define STACK_WIRE_ORDER "0 stack "
#define STACK_WIRE_PROBE 960 /* StackWire, a link; a text */

/* A frame is a line with a file, a number and a function, between tabs. */
typedef enum StackWire {
    STACK_WIRE_SENT, /* at each send; it has frames if Node.js is hooked */
    STACK_WIRE_FRAMES,
    STACK_WIRE_GO,
    STACK_WIRE_JVM,
    STACK_WIRE_NODE, /* it must be hooked before its work begins */
} StackWire;

#endif
