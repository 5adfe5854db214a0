/* SPDX-License-Identifier: Apache-2.0 */
/* Declares a function sys_NAME for each system call of calls.def. */
#ifndef SEEDBED_CALLS_H
#define SEEDBED_CALLS_H

#include <linux/futex.h>
#include <linux/sched.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/statfs.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/timex.h>
#include <sys/utsname.h>

#include "sim/linux/kernel/base/descriptor.h"

/* The calls since Linux 5.16, which the system's headers may lack. */
/* NOLINTBEGIN(bugprone-reserved-identifier): Linux has these names. */
#define __NR_uretprobe               335
#define __NR_futex_waitv             449
#define __NR_set_mempolicy_home_node 450
#define __NR_cachestat               451
#define __NR_fchmodat2               452
#define __NR_map_shadow_stack        453
#define __NR_futex_wake              454
#define __NR_futex_wait              455
#define __NR_futex_requeue           456
#define __NR_statmount               457
#define __NR_listmount               458
#define __NR_lsm_get_self_attr       459
#define __NR_lsm_set_self_attr       460
#define __NR_lsm_list_modules        461
#define __NR_mseal                   462
#define __NR_setxattrat              463
#define __NR_getxattrat              464
#define __NR_listxattrat             465
#define __NR_removexattrat           466
/* NOLINTEND(bugprone-reserved-identifier) */

#define ANSWERED(name, note, ...) long sys_##name(__VA_ARGS__);
#define UNANSWERED(name, kind, error, text)
#include "sim/linux/kernel/base/calls.def"
#undef ANSWERED
#undef UNANSWERED

#endif
