# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_swim_limits
UNIT_TESTS += %D%/test_swim_program
UNIT_TESTS += %D%/test_swim_wire
