# SPDX-License-Identifier: Apache-2.0
tour_scriptdir = $(pkgdatadir)/scenarios/tours
dist_tour_script_DATA = $(sort $(wildcard $(srcdir)/%D%/*.lua))

EXTRA_DIST += %D%/README.md
