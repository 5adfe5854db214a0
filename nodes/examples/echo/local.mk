# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/echo.c %D%/echo.h
libnodes_a_SOURCES += %D%/echo_client.c %D%/echo_client.h

exampledir = $(docdir)/examples/echo
dist_example_DATA = \
	%D%/echo.c %D%/echo.h \
	%D%/echo_client.c %D%/echo_client.h \
	%D%/echo_companion.c %D%/echo_module.c %D%/echo_process.c

EXTRA_DIST += %D%/README.md
