/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the world the requests within this host, and holds the tests at one of
 * them (tap_wire.h). Until an order comes, no program notices that. */
#ifndef SEEDBED_TAP_H
#define SEEDBED_TAP_H

#include "sim/linux/kernel/network/sock.h"
#include "sim/linux/kernel/tap_wire.h"

/* Makes the marks file. If @path is NULL, nothing is ever tapped. */
void tap_start(const char *path);
/* Returns true if @input was an order. */
bool tap_input(const Input *input);
/* Lets the current thread wait while its process is frozen. */
void tap_depart(void);

/* Call these when a TCP socket does so. tap_send() is for the program's write.
 * When bytes leave for another host, call tap_connect() again. */
void tap_listen(Sock *sock);
void tap_connect(Sock *sock, bool within);
void tap_send(Sock *sock, const uint8_t *bytes, size_t size);
void tap_receive(const Sock *sock);
/* @closes is false for a shutdown. */
void tap_end(const Sock *sock, bool closes);
/* Returns true if @sock must seem to have received nothing. */
bool tap_holds(const Sock *sock);

#endif
