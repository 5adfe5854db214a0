# SPDX-License-Identifier: Apache-2.0
seedbed_linux_SOURCES += %D%/ethernet.c %D%/ethernet.h
seedbed_linux_SOURCES += %D%/interface.c %D%/interface.h
seedbed_linux_SOURCES += %D%/interface_ioctl.c
seedbed_linux_SOURCES += %D%/ip.c %D%/ip.h
seedbed_linux_SOURCES += %D%/netlink.c %D%/netlink_diag.c %D%/netlink.h
seedbed_linux_SOURCES += %D%/netlink_route.c
seedbed_linux_SOURCES += %D%/network.c %D%/network.h
seedbed_linux_SOURCES += %D%/resolver.c %D%/resolver.h
seedbed_linux_SOURCES += %D%/sock.c %D%/sock.h
seedbed_linux_SOURCES += %D%/sock_address.c
seedbed_linux_SOURCES += %D%/sock_bind.c
seedbed_linux_SOURCES += %D%/sock_control.c
seedbed_linux_SOURCES += %D%/sock_datagram.c
seedbed_linux_SOURCES += %D%/sock_inbox.c
seedbed_linux_SOURCES += %D%/sock_multicast.c
seedbed_linux_SOURCES += %D%/sock_option.c
seedbed_linux_SOURCES += %D%/sock_packet.c
seedbed_linux_SOURCES += %D%/sock_stream.c
seedbed_linux_SOURCES += %D%/sock_tcp.c
seedbed_linux_SOURCES += %D%/sock_unix.c
seedbed_linux_SOURCES += %D%/sock_urgent.c
seedbed_linux_SOURCES += %D%/sys_message.c
seedbed_linux_SOURCES += %D%/sys_socket.c
seedbed_linux_SOURCES += %D%/sys_sockopt.c

EXTRA_DIST += %D%/README.md
