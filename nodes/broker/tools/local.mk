# SPDX-License-Identifier: Apache-2.0
# The broker's clients for the command line.
bin_PROGRAMS += seedbed-pub seedbed-sub
POSTAL_FILES = %D%/postal.c %D%/postal.h nodes/quantity.c \
	nodes/host/stamp.c nodes/live/live_standard.c
seedbed_pub_SOURCES = %D%/pub_main.c %D%/stencil.c %D%/stencil.h $(POSTAL_FILES)
seedbed_pub_LDADD = $(LIBS_CLIENT)
seedbed_sub_SOURCES = %D%/sub_main.c %D%/toucher.c %D%/toucher.h $(POSTAL_FILES)
seedbed_sub_LDADD = $(LIBS_CLIENT)
%D%/%.o: BANNED =
dist_man_MANS += %D%/seedbed-pub.1 %D%/seedbed-sub.1

EXTRA_DIST += %D%/README.md
