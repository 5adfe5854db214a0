# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/setting_hint.c %D%/setting_hint.h
libsim_a_SOURCES += %D%/cell.c %D%/cell.h
libsim_a_SOURCES += %D%/cell_ahead.c
libsim_a_SOURCES += %D%/cell_block.c
libsim_a_SOURCES += %D%/cell_child.c
libsim_a_SOURCES += %D%/cell_disk.c %D%/cell_downlink.c
libsim_a_SOURCES += %D%/cell_effects.c
libsim_a_SOURCES += %D%/cell_kernel.c
libsim_a_SOURCES += %D%/cell_life.c
libsim_a_SOURCES += %D%/cell_link.c
libsim_a_SOURCES += %D%/cell_output.c
libsim_a_SOURCES += %D%/cell_private.h
libsim_a_SOURCES += %D%/client_program.c %D%/client_program.h
libsim_a_SOURCES += %D%/clock.c %D%/clock.h
libsim_a_SOURCES += %D%/engine.c %D%/engine.h
libsim_a_SOURCES += %D%/queue/event.h
libsim_a_SOURCES += %D%/pace.c %D%/pace.h
libsim_a_SOURCES += %D%/queue/queue.c %D%/queue/queue.h
libsim_a_SOURCES += %D%/queue/queue_heap.h
libsim_a_SOURCES += %D%/queue/queue_key.c %D%/queue/queue_key.h
libsim_a_SOURCES += %D%/queue/queue_sort.c
libsim_a_SOURCES += %D%/record.h
libsim_a_SOURCES += %D%/resolve.c %D%/resolve.h
libsim_a_SOURCES += %D%/statements.c %D%/statements.h
libsim_a_SOURCES += %D%/tcp.c %D%/tcp.h
libsim_a_SOURCES += %D%/tcp_burst.c %D%/tcp_datagram.c
libsim_a_SOURCES += %D%/tcp_dial.c
libsim_a_SOURCES += %D%/tcp_ports.c
libsim_a_SOURCES += %D%/tcp_private.h
libsim_a_SOURCES += %D%/tcp_read.c
libsim_a_SOURCES += %D%/tcp_send.c
libsim_a_SOURCES += %D%/waits.c %D%/waits.h
libsim_a_SOURCES += %D%/ways.c %D%/ways.h
libsim_a_SOURCES += %D%/window.c %D%/window.h
libsim_a_SOURCES += %D%/workers.c %D%/workers.h
libsim_a_SOURCES += %D%/world.c %D%/world.h
libsim_a_SOURCES += %D%/world_account.c
libsim_a_SOURCES += %D%/world_apply.c %D%/world_kinds.def
libsim_a_SOURCES += %D%/world_bursts.c %D%/world_bursts.h %D%/world_recovery.c
libsim_a_SOURCES += %D%/world_recovery.h
libsim_a_SOURCES += %D%/world_core.c %D%/world_guide.c %D%/world_orders.c
libsim_a_SOURCES += %D%/world_places.c %D%/world_places.h
libsim_a_SOURCES += %D%/world_points.c
libsim_a_SOURCES += %D%/world_private.h
libsim_a_SOURCES += %D%/world_replace.c
libsim_a_SOURCES += %D%/world_state.c
libsim_a_SOURCES += %D%/world_waits.c

# They deal with the real machine.
HOST_FILES += %D%/pace %D%/workers

EXTRA_DIST += %D%/README.md
libsim_a_SOURCES += %D%/world_holds.c %D%/world_holds.h

if LINUX
libsim_a_SOURCES += %D%/exchange_log.c %D%/exchange_log.h
libsim_a_SOURCES += %D%/exchange_origin.c %D%/exchange_origin.h
libsim_a_SOURCES += %D%/tcp_cut.c
libsim_a_SOURCES += %D%/tcp_flow.c %D%/tcp_flow.h
libsim_a_SOURCES += %D%/tcp_idle.c
libsim_a_SOURCES += %D%/tcp_socket.c
libsim_a_SOURCES += %D%/tcp_timer.c
libsim_a_SOURCES += %D%/world_hosts.c
libsim_a_SOURCES += %D%/world_requests.c
libsim_a_SOURCES += %D%/world_sender.c %D%/world_sender.h
libsim_a_SOURCES += %D%/world_setup.c
libsim_a_SOURCES += %D%/template_rounds.c %D%/template_rounds.h
libsim_a_SOURCES += %D%/world_visit.c %D%/world_visit.h
libsim_a_SOURCES += %D%/world_volumes.c %D%/world_volumes.h
libsim_a_SOURCES += %D%/world_work.c %D%/world_work.h
endif
