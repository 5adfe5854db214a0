/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that the real machine sends the signals on which the kernel relies.
 * Virtual machines and sandboxes may accept a request and then ignore it. */
#ifndef SEEDBED_HOST_CHECK_H
#define SEEDBED_HOST_CHECK_H

#include "sim/linux/kernel/base/thread.h"

#define SYS_SECCOMP 1 /* the si_code of a trapped call */

/* Call it after real_confine(). Ends the run if a signal is missing. */
void host_check_run(void);
/* Returns true if the check has caused this signal in the kernel's code. */
bool host_check_signal(const siginfo_t *info, greg_t *general);

#endif
