# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/catalog.h %D%/declared.h %D%/envelope.h
libnodes_a_SOURCES += %D%/machine.h %D%/topics.h

nobase_pkginclude_HEADERS += %D%/declared.h
