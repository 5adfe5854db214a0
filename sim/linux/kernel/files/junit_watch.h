/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the JUnit files that a client writes. */
#ifndef SEEDBED_JUNIT_WATCH_H
#define SEEDBED_JUNIT_WATCH_H

#include "sim/linux/kernel/files/inode.h"

/* A program has written to @inode and closed it. States MAILBOX_PROBE_JUNIT if
 * it is such a file. Takes no virtual time. */
void junit_watch_closed(Inode *inode);

#endif
