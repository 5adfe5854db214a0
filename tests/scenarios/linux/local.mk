# SPDX-License-Identifier: Apache-2.0
linux_scenariodir = $(scenariodir)/linux
dist_linux_scenario_DATA = $(sort $(wildcard $(srcdir)/%D%/*.yaml $(srcdir)/%D%/*.lua $(srcdir)/%D%/*.sh))
dist_linux_scenario_SCRIPTS = %D%/maelstrom_node.py

EXTRA_DIST += %D%/README.md
