/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the simulator after a run what each process waits for. */
#ifndef SEEDBED_WAIT_LIST_H
#define SEEDBED_WAIT_LIST_H

/* States MAILBOX_PROBE_WAIT and MAILBOX_PROBE_SOCKET. */
void wait_list_state(void);

#endif
