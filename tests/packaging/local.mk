# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_autogen.sh
SHELL_TESTS += %D%/test_commit.sh
SLOW_TESTS += %D%/test_completions.sh
SHELL_TESTS += %D%/test_depends.sh
SHELL_TESTS += %D%/test_moved.sh
EXTRA_DIST += %D%/github.sh %D%/github_steps.py %D%/use_tarball.sh
EXTRA_DIST += %D%/link_headers.sh
EXTRA_DIST += %D%/press_tab.zsh %D%/build_debian.sh %D%/use_debian.sh \
	%D%/demo_debian.sh

EXTRA_DIST += %D%/README.md
