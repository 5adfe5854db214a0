/* SPDX-License-Identifier: Apache-2.0 */
/* Changes of credentials that other parts of the kernel cause. */
#ifndef SEEDBED_SYS_CREDENTIALS_H
#define SEEDBED_SYS_CREDENTIALS_H

#include "sim/linux/kernel/files/inode.h"

/* Sets credentials_initial from the settings "user" and "user_group". */
void sys_credentials_start(void);
/* Changes the current thread as execve() of @program does. Returns true if the
 * program must distrust its environment (AT_SECURE). */
bool sys_credentials_execute(const Inode *program);
/* Answers a request of prctl(). Returns -EINVAL if the request is not about
 * credentials. */
long sys_credentials_control(int request, uint64_t value, uint64_t other);

#endif
