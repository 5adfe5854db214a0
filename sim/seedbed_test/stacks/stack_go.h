/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the goroutines that Go prints at a fatal signal. */
#ifndef SEEDBED_STACK_GO_H
#define SEEDBED_STACK_GO_H

/* Returns the sender's frames for stack_source_json(). The caller owns them. */
char *stack_go_frames(const char *dump);

#endif
