/* SPDX-License-Identifier: Apache-2.0 */
/* The filters of seccomp(2), with which a program restricts its own calls. */
#ifndef SEEDBED_CALL_FILTER_H
#define SEEDBED_CALL_FILTER_H

#include "sim/linux/kernel/base/thread.h"

/* Returns true if the current thread may make the call @number. Otherwise the
 * call has got its result or its signal, or the thread has ended. */
bool call_filter_allows(long number, const long arguments[6]);

#endif
