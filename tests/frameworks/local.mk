# SPDX-License-Identifier: Apache-2.0
# `.ci/run frameworks` runs these tests.
EXTRA_DIST += %D% %D%/README.md
