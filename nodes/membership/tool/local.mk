# SPDX-License-Identifier: Apache-2.0
bin_PROGRAMS += seedbed-cluster
seedbed_cluster_SOURCES = nodes/services/kv/tool/kv_client.c
seedbed_cluster_SOURCES += nodes/services/kv/tool/kv_route.c
seedbed_cluster_SOURCES += %D%/dossier.c %D%/dossier.h
seedbed_cluster_SOURCES += %D%/legible.c %D%/legible.h
seedbed_cluster_SOURCES += %D%/steward.c %D%/steward.h
seedbed_cluster_SOURCES += %D%/steward_logs.c
seedbed_cluster_SOURCES += %D%/steward_main.c
seedbed_cluster_SOURCES += %D%/steward_members.c
seedbed_cluster_SOURCES += %D%/steward_submit.c
seedbed_cluster_SOURCES += %D%/steward_tasks.c
seedbed_cluster_SOURCES += %D%/steward_watch.c
seedbed_cluster_LDADD = $(LIBS_LIVE)
dist_man_MANS += %D%/seedbed-cluster.1

EXTRA_DIST += %D%/README.md
