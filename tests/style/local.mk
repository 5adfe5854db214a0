# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_choose_tests.sh %D%/test_night.sh
SLOW_TESTS += %D%/test_style.sh %D%/test_lint.sh

EXTRA_DIST += %D%/check_style.sh %D%/check_pages.sh %D%/exports.allow \
	%D%/check_names.pl %D%/names.allow %D%/lint.sh %D%/choose_tests.sh

EXTRA_DIST += %D%/README.md
EXTRA_DIST += %D%/eslint.json %D%/phpcs.xml %D%/node.d.ts
