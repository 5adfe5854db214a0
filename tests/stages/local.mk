# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_contracts.sh
SLOW_TESTS += %D%/test_outages.sh %D%/test_quick_stages.sh %D%/test_stages.sh
EXTRA_DIST += %D%/README.md %D%/known.yaml %D%/stages.sh %D%/stages.txt

# `make platform STAGES=night`; stages.sh explains the words and the variables.
STAGES = change
.PHONY: platform
platform: simulator
	@$(srcdir)/%D%/stages.sh $(STAGES)
