/* SPDX-License-Identifier: Apache-2.0 */
/* Standard input, output and error of the programs for live clusters. */
#ifndef SEEDBED_LIVE_STANDARD_H
#define SEEDBED_LIVE_STANDARD_H

#include <stdbool.h>

/* Makes sure that descriptors 0 to 2 are in use. Otherwise the next file or
 * socket would get the number of a closed one, and would be read or written in
 * its place. Using the closed one still fails. Call it first. */
void live_standard_hold(void);
/* Keeps SIGHUP pending while @held. A daemon holds it from its start until its
 * node can read the settings again. */
void live_standard_hold_hangup(bool held);
/* Call it last. Returns @code if all that was printed has been written, or else
 * complains in the name of @program and returns LIVE_FAILED. */
int live_standard_end(const char *program, int code);

#endif
