# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_tries.sh %D%/test_unrepeated.sh
EXTRA_DIST += %D%/services.py
