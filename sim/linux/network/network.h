/* SPDX-License-Identifier: Apache-2.0 */
/* What the rest of the kernel needs of the network. */
#ifndef SEEDBED_NETWORK_H
#define SEEDBED_NETWORK_H

#include "sim/linux/base/base.h"

/* Handles INPUT_MESSAGE, INPUT_LINK and INPUT_LOCAL. */
void network_input(const Input *input);

#endif
