# SPDX-License-Identifier: Apache-2.0
# libseedbed-client. All its files are linked into one object, in which only the
# API stays global. Both libraries are made of that object.
noinst_LIBRARIES += libclient.a
libclient_a_SOURCES = $(PUBSUB_FILES) $(TLV_FILES) nodes/bytes.c nodes/frame.c \
	nodes/packed.c nodes/broker/topics/flat_protobuf.c nodes/broker/topics/topic_name.c \
	nodes/broker/broker_packet.c
libclient_a_SOURCES += $(DIAL_FILES)
libclient_a_SOURCES += %D%/client_io.c %D%/client_io.h
libclient_a_SOURCES += %D%/seedbed_client.c %D%/seedbed_consumer.c
libclient_a_SOURCES += %D%/seedbed_private.h %D%/seedbed_producer.c
libclient_a_SOURCES += %D%/seedbed_setup.c
libclient_a_SOURCES += nodes/broker/topics/cursor.c
libclient_a_SOURCES += %D%/client_thread.c %D%/client_thread.h
%D%/%.o: BANNED =

CLIENT_NEEDS = $(OPENSSL_LIBS) $(DEFLATE_LIBS) $(GLIB_LIBS) -lpthread
LIBS_CLIENT = libseedbed-client.a $(CLIENT_NEEDS)
CLIENT_SO = libseedbed-client.so.0

seedbed-client.o: $(libclient_a_OBJECTS)
	$(AM_V_GEN)$(CC) $(LTO_OFF) -r -nostdlib -Wl,--force-group-allocation \
	  -o $@.all $^ && \
	  $(WITHOUT_LTO) --localize-hidden $@.all $@ && rm $@.all

lib_LIBRARIES += libseedbed-client.a
libseedbed_client_a_SOURCES =
libseedbed_client_a_LIBADD = seedbed-client.o

clientexecdir = $(libdir)
clientexec_DATA = $(CLIENT_SO)
CLEANFILES += $(CLIENT_SO)
$(CLIENT_SO): seedbed-client.o
	$(AM_V_CCLD)$(CC) $(CFLAGS) $(AM_LDFLAGS) $(LDFLAGS) -shared \
	  -Wl,-soname,$@ -o $@ $< $(CLIENT_NEEDS)
install-exec-hook:
	ln -sf $(CLIENT_SO) "$(DESTDIR)$(libdir)/libseedbed-client.so"
uninstall-hook:
	rm -f "$(DESTDIR)$(libdir)/libseedbed-client.so"

pkginclude_HEADERS = %D%/seedbed_client.h
pkgconfig_DATA += %D%/seedbed-client.pc

EXTRA_DIST += %D%/README.md
