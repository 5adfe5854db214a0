# SPDX-License-Identifier: Apache-2.0
platform_scenariodir = $(scenariodir)/platform
dist_platform_scenario_DATA = $(sort $(wildcard $(srcdir)/%D%/*.yaml $(srcdir)/%D%/*.lua))

EXTRA_DIST += %D%/README.md
