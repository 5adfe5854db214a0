# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_ddmin
UNIT_TESTS += %D%/test_delta_array
UNIT_TESTS += %D%/test_growth
UNIT_TESTS += %D%/test_json_text
UNIT_TESTS += %D%/test_pool
UNIT_TESTS += %D%/test_statistics
UNIT_TESTS += %D%/test_whole_dir
