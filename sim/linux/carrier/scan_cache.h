/* SPDX-License-Identifier: Apache-2.0 */
/* Answers a kernel's requests to scan code, and keeps the results for files. */
#ifndef SEEDBED_SCAN_CACHE_H
#define SEEDBED_SCAN_CACHE_H

#include <sys/types.h>

#include "sim/linux/kernel/mailbox.h"

/* Fills in the sites of @scan, for the real process @pid. Any thread may call
 * it. The answer does not depend on the state of the cache. */
void scan_cache_answer(pid_t pid, MailboxScan *scan);

#endif
