# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/script_program.c %D%/script_program.h
libnodes_a_SOURCES += %D%/broker_calls.c %D%/broker_calls.h
libnodes_a_SOURCES += %D%/byte_strings.c %D%/byte_strings.h
libnodes_a_SOURCES += %D%/header_lines.c %D%/header_lines.h
libnodes_a_SOURCES += %D%/script_client.c %D%/script_client.h
libnodes_a_SOURCES += %D%/script_connection.c %D%/script_connection.h
libnodes_a_SOURCES += %D%/script_operation.h
libnodes_a_SOURCES += %D%/service_calls.c %D%/service_calls.h

MODULES_LUA = %D%/broker.lua %D%/cluster.lua %D%/history.lua %D%/kv.lua \
	%D%/load.lua %D%/services.lua
MODULES_LUA += %D%/http.lua %D%/resp.lua %D%/websocket.lua
MODULES_LUA += %D%/random_calls.lua %D%/random_requests.lua
EMBEDDED_LUA += $(MODULES_LUA)
%D%/script_program.$(OBJEXT): $(MODULES_LUA:=.h)

EXTRA_DIST += %D%/README.md
