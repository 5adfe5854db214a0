# SPDX-License-Identifier: Apache-2.0
# These files need only libdeflate, so that a client library can have them too.
TLV_FILES = %D%/tlv.c %D%/tlv_policy.c %D%/tlv_wire.h
TLV_FILES += %D%/tlv_amount.c %D%/tlv_instrument.c %D%/tlv_record.c
libnodes_a_SOURCES += $(TLV_FILES)
nobase_pkginclude_HEADERS += %D%/tlv.h %D%/tlv_types.def %D%/tlv_policy.h
nobase_pkginclude_HEADERS += %D%/tlv_amount.h %D%/tlv_instrument.h
nobase_pkginclude_HEADERS += %D%/tlv_record.h

EXTRA_DIST += %D%/README.md
