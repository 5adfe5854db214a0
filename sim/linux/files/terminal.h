/* SPDX-License-Identifier: Apache-2.0 */
/* Pseudo-terminals, and the controlling terminals of sessions. */
#ifndef SEEDBED_TERMINAL_H
#define SEEDBED_TERMINAL_H

#include "sim/linux/files/inode.h"

/* The devices /dev/tty, /dev/ptmx and /dev/pts/0, with Linux's numbers. */
enum {
    TERMINAL_OWN = 0x500,
    TERMINAL_MASTER = 0x502,
    TERMINAL_SLAVES = 0x8800
};

/* Opens one of these devices. Returns 0 or a negative errno value, which is
 * -ENXIO for any other device. */
long terminal_open(Inode *inode, int flags, File **out);
/* Returns the device of the controlling terminal of @process, and stores its
 * foreground group. Without a terminal, these are 0 and -1. */
dev_t terminal_of(const Process *process, int *foreground);
/* Takes the controlling terminal from @process. If it leads its session, the
 * session loses the terminal, and the foreground group gets SIGHUP. */
void terminal_leave(Process *process);

#endif
