# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_tables
%C%_test_tables_SOURCES = %D%/test_tables.c
nodist_%C%_test_tables_SOURCES = %D%/rows.pb-c.c
BUILT_SOURCES += %D%/rows.pb-c.h
CLEANFILES += %D%/rows.pb-c.c %D%/rows.pb-c.h
EXTRA_DIST += %D%/rows.proto
