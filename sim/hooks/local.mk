# SPDX-License-Identifier: Apache-2.0
# The kernel embeds HOOK_FILES, and HOOK_BUILT, which make builds.
HOOK_BUILT =
HOOK_FILES = %D%/sitecustomize.py

HOOK_FILES += %D%/preload.cjs

EXTRA_DIST += $(HOOK_FILES) %D%/hook_names.h %D%/hooks.def %D%/README.md
