# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_conversation
SHELL_TESTS += %D%/test_tolerated.sh

EXTRA_DIST += %D%/store.py %D%/runner.py %D%/transcripts.txt
