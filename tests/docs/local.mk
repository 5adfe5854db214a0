# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_tutorials.sh
SLOW_TESTS += %D%/test_docs.sh
EXTRA_DIST += %D%/README.md %D%/check_links.pl %D%/page_script.awk
EXTRA_DIST += %D%/check_messages.pl
