# SPDX-License-Identifier: Apache-2.0
linux_scenariodir = $(scenariodir)/linux
dist_linux_scenario_DATA = $(sort $(wildcard $(srcdir)/%D%/*.yaml $(srcdir)/%D%/*.lua))
dist_linux_scenario_SCRIPTS = %D%/maelstrom_node.py %D%/zookeeper.sh

EXTRA_DIST += %D%/README.md %D%/failures.md
