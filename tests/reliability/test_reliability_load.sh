#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The short form of the tests that test_reliability.sh leaves out.
exec "${srcdir:-.}/tests/reliability/test_reliability.sh" rest
