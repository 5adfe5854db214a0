/* SPDX-License-Identifier: Apache-2.0 */
/* One seedbed-node with the program of mirror.c, and blocking clients. The test
 * runs in a new folder, and the node dies with it. */
#ifndef SEEDBED_MIRROR_NODE_H
#define SEEDBED_MIRROR_NODE_H

#include <glib.h>
#include <stdbool.h>
#include <sys/types.h>

#define MIRROR_FLOOD 6000000u

void mirror_node_set_up(void);
/* Stops the node if it runs, and expects exit code 0. */
void mirror_node_tear_down(void);

/* Passes two sockets to all later nodes, as systemd does. @count is the value
 * of LISTEN_FDS. */
void mirror_node_pass(int first, int second, const char *count);
/* Starts the node with more @lines in its file. The first does not wait. */
pid_t mirror_node_spawn(const char *lines);
pid_t mirror_node_start(const char *lines);
/* Gives the node other @lines, empties the log and waits for @text in it. */
void mirror_node_reload(const char *lines, const char *text);
/* Waits for the end of the node, and returns its exit code. */
int mirror_node_wait(void);
bool mirror_node_has_logged(const char *text);
/* Waits for @text in the log. */
void mirror_node_logs(const char *text);

/* Returns a socket that is connected to @address, as the file has it. */
int mirror_node_dial(const char *address);
/* The same, and sends the byte @mode. */
int mirror_node_ask(const char *address, char mode);
/* Returns true if the node sends a byte back, false if it has closed @fd. */
bool mirror_node_echoes(int fd);

#endif
