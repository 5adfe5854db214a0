# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_bank_gateway.sh %D%/test_bank_live.sh %D%/test_front.sh
SHELL_TESTS += %D%/test_random_calls.sh
SLOW_TESTS += %D%/test_front_large.sh %D%/test_random_calls_long.sh
EXTRA_DIST += %D%/front.lua %D%/guest.c %D%/guest.yaml %D%/notes.c %D%/notes.proto

TEST_MODULES += %D%/bank.so %D%/guest.so %D%/notes.so
CLEANFILES += %D%/bank.pb-c.c %D%/bank.pb-c.h %D%/bank.pb-c.o
CLEANFILES += %D%/notes.pb-c.c %D%/notes.pb-c.h %D%/notes.pb-c.o
%D%/bank.pb-c.c: nodes/examples/bank/bank.proto
%D%/notes.pb-c.c: %D%/notes.proto
%D%/bank.pb-c.c %D%/notes.pb-c.c:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
	  $(PROTOC) --plugin=protoc-gen-c=$(PROTOC_GEN_C) --c_out=$(@D) \
	  --proto_path=$(<D) $(<F)
%D%/bank.pb-c.o %D%/notes.pb-c.o: %.o: %.c
	$(AM_V_CC)$(CC) $(PROTO_CFLAGS) $(CFLAGS) -c -o $@ $<
%D%/bank.so: nodes/examples/bank/bank.c
%D%/guest.so: %D%/guest.c %D%/bank.so
%D%/notes.so: %D%/notes.c
%D%/notes.so %D%/shared_notes.so: %D%/notes.pb-c.o libseedbed-service.a
%D%/bank.so %D%/broken_bank.so %D%/guest.so: %D%/bank.pb-c.o libseedbed-service.a
%D%/bank.so %D%/broken_bank.so %D%/guest.so %D%/notes.so \
%D%/shared_notes.so: private MODULE_LIBS = -I$(@D) \
	$(filter %.pb-c.o,$^) libseedbed-service.a $(PROTOBUFC_LIBS) $(XXHASH_LIBS) $(WEB_LIBS)

# A bank that loses money in each transfer.
TEST_MODULES += %D%/broken_bank.so
CLEANFILES += %D%/broken_bank.c
%D%/broken_bank.c: nodes/examples/bank/bank.c
	$(AM_V_GEN)$(MKDIR_P) $(@D) && sed '/to->balance += /d' $< >$@
%D%/broken_bank.so: %D%/broken_bank.c

# Notes whose tenants may share rows.
TEST_MODULES += %D%/shared_notes.so
CLEANFILES += %D%/shared_notes.c
%D%/shared_notes.c: %D%/notes.c
	$(AM_V_GEN)$(MKDIR_P) $(@D) && sed 's/.private_rows = true,//' $< >$@
%D%/shared_notes.so: %D%/shared_notes.c
