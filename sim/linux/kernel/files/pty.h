/* SPDX-License-Identifier: Apache-2.0 */
/* Pseudo-terminals, and the controlling terminals of sessions. */
#ifndef SEEDBED_PTY_H
#define SEEDBED_PTY_H

#include <sys/ioctl.h>

#include "sim/linux/kernel/files/inode.h"

/* The devices /dev/tty, /dev/ptmx and /dev/pts/0, with Linux's numbers. */
enum { PTY_OWN = 0x500, PTY_MASTER = 0x502, PTY_SLAVES = 0x8800 };

/* Opens one of these devices. Returns 0 or a negative errno value, which is
 * -ENXIO for any other device. */
long pty_open(Inode *inode, int flags, File **out);
/* Does TIOCSWINSZ for the end @file of a terminal. Needs no thread. */
long pty_resize(File *file, struct winsize window);
/* Returns the device of the controlling terminal of @process, and stores its
 * foreground group. Without a terminal, these are 0 and -1. */
dev_t pty_of(const Process *process, int *foreground);
/* Takes the controlling terminal from @process. If it leads its session, the
 * session loses the terminal, and the foreground group gets SIGHUP. */
void pty_leave(Process *process);

#endif
