#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The sandbox ends loops that spend their time in library functions, or that
# catch the lack of memory.
exec tests/nodes/lua/test_sandbox loops
