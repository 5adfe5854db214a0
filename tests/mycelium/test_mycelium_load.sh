#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The short form of the tests that test_mycelium.sh leaves out.
exec "${srcdir:-.}/tests/mycelium/test_mycelium.sh" rest
