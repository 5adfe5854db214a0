/* SPDX-License-Identifier: Apache-2.0 */
/* Makes echo a program of its own. A scenario runs it with `program: ./echo`
 * and the option --isolation process. The companion is not a part of it: add
 * `companion: ./echo.so` for its names, checks and clients. */
#include "echo.h"
#include "nodes/host/child.h"

int
main(void)
{
    return child_main(&echo_program);
}
