#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The cases of front.lua that need the most data.
exec "${srcdir:-.}/tests/nodes/declared/node/test_front.sh" full small_steps
