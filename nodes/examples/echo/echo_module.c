/* SPDX-License-Identifier: Apache-2.0 */
/* Makes echo a shared object. A scenario runs it with `program: ./echo.so`. If
 * echo_companion.c is in the same object, the simulator knows its messages. */
#include "echo.h"

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    return &echo_program;
}
