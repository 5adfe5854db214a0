/* SPDX-License-Identifier: Apache-2.0 */
/* Declares a function sys_NAME for each system call of calls.def. */
#ifndef SEEDBED_CALLS_H
#define SEEDBED_CALLS_H

#include <linux/futex.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/statfs.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/utsname.h>

#include "sim/linux/base/descriptor.h"

#define CALL(name, ...) long sys_##name(__VA_ARGS__);
#define REFUSED(name, error)
#define IGNORED(name)
#include "sim/linux/base/calls.def"
#undef CALL
#undef REFUSED
#undef IGNORED

#endif
