# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_bank_gateway.sh %D%/test_bank_live.sh %D%/test_front.sh
EXTRA_DIST += %D%/front.lua %D%/guest.c %D%/guest.yaml

TEST_MODULES += %D%/bank.so %D%/guest.so
CLEANFILES += %D%/bank.pb-c.c %D%/bank.pb-c.h %D%/bank.pb-c.o
%D%/bank.pb-c.c: nodes/examples/bank/bank.proto
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
	  $(PROTOC) --plugin=protoc-gen-c=$(PROTOC_GEN_C) --c_out=$(@D) \
	  --proto_path=$(srcdir)/nodes/examples/bank bank.proto
%D%/bank.pb-c.o: %D%/bank.pb-c.c
	$(AM_V_CC)$(CC) $(PROTO_CFLAGS) $(CFLAGS) -c -o $@ $<
%D%/bank.so: nodes/examples/bank/bank.c
%D%/guest.so: %D%/guest.c %D%/bank.so
%D%/bank.so %D%/broken_bank.so %D%/guest.so: %D%/bank.pb-c.o libseedbed-service.a
%D%/bank.so %D%/broken_bank.so %D%/guest.so: private MODULE_LIBS = -I$(@D) $(@D)/bank.pb-c.o \
	libseedbed-service.a $(PROTOBUFC_LIBS) $(XXHASH_LIBS) $(WEB_LIBS)

# A bank that loses money in each transfer.
TEST_MODULES += %D%/broken_bank.so
CLEANFILES += %D%/broken_bank.c
%D%/broken_bank.c: nodes/examples/bank/bank.c
	$(AM_V_GEN)$(MKDIR_P) $(@D) && sed '/to->balance += /d' $< >$@
%D%/broken_bank.so: %D%/broken_bank.c
