# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_scripts.sh %D%/test_observer.sh
SHELL_TESTS += %D%/test_live_script.sh
SHELL_TESTS += %D%/test_verdicts.sh %D%/test_protobuf.sh
EXTRA_DIST += %D%/scripts.yaml %D%/server.lua %D%/talk.lua %D%/tasks.lua

include tests/nodes/scripts/modules/local.mk
