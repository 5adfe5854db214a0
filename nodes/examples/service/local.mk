# SPDX-License-Identifier: Apache-2.0
serviceexampledir = $(docdir)/examples/service
dist_serviceexample_DATA = %D%/team.c %D%/team.h %D%/team.yaml \
	%D%/team_captain.c %D%/team_client.c %D%/team_roster.c

EXTRA_DIST += %D%/README.md
