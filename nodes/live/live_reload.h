/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration of a running node, whose file can be read again (SIGHUP).
 *
 * The host can add peers, and change the keys of live_access.h, absent,
 * send_buffer, datagram_buffer, stop_timeout and log_probes. The program gets
 * all config.KEY in an INPUT_CONFIG and reports with PROBE_CONFIG which of them
 * it has changed. Everything else keeps its old value until the node restarts.
 * A file with a mistake changes nothing. One line of the log says what has
 * happened. */
#ifndef SEEDBED_LIVE_RELOAD_H
#define SEEDBED_LIVE_RELOAD_H

#include <uv.h>

#include "nodes/effects.h"
#include "nodes/live/identity/live_peer_addresses.h"

typedef struct LiveReload LiveReload;

/* Changes the configuration of @peers. Borrows @peers and @program. */
LiveReload *live_reload_new(LivePeers *peers, const NodeProgram *program);
void live_reload_free(LiveReload *reload);

/* Reads the file again, and then calls @done. Another thread reads a large
 * file. Then @loop calls @done, even while it is being closed. */
void live_reload_read(LiveReload *reload, uv_loop_t *loop,
                      void (*done)(void *user), void *user);
/* If the file was good, returns true and fills in @input, which the program
 * must get next. New peer lines count only if @may_grow. */
bool live_reload_begin(LiveReload *reload, bool may_grow, Input *input);
/* Takes a PROBE_CONFIG of the program. */
void live_reload_note(LiveReload *reload, const Effect *probe);
/* Call it when the program has handled the input. Logs which settings
 * changed, unless the program is going to report later. */
void live_reload_end(LiveReload *reload);

#endif
