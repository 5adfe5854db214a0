# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/gateway.c %D%/gateway.h %D%/gateway_access.c
libnodes_a_SOURCES += %D%/gateway_metrics.c %D%/gateway_watch.c

BUILT_SOURCES += %D%/page.html.h
CLEANFILES += %D%/page.html.h
%D%/page.html.h: %D%/page.html
	$(EMBED)

EXTRA_DIST += %D%/README.md %D%/page.html
