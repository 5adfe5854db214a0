/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration file of the live host: `key = value` lines.
 *
 * Blank lines and lines that start with # are skipped; spaces around key and
 * value do not matter. Keys:
 *
 *   self = 1                      this node, one of the peers
 *   program = raft-kv             what it runs
 *   data = /var/lib/seedbed/1     its directory; made when absent
 *   peer.1 = tls:10.0.0.1:7001    where each node of the cluster listens for
 *   peer.2 = tls:10.0.0.2:7001    the others: 1..N without a gap, `self`
 *   peer.3 = tls:10.0.0.3:7001    among them; a single node needs none
 *   absent = 4,5                  spare nodes that need not run while the
 *                                 cluster is founded
 *   founding = command            found a cluster only after --found; or auto
 *   trust_peers = off             on: only nodes reach the port for peers
 *   founding_wait = 1.5 s         how long a founder listens for an existing
 *                                 cluster
 *   listen.peers = tls:0.0.0.0:7001
 *                                 where to accept peers, when that is not
 *                                 the address of peer.SELF; may be repeated
 *   listen.clients = unix:/run/seedbed/1.client
 *                                 where to accept clients; may be repeated
 *   listen.http = tcp:127.0.0.1:9090
 *                                 the same for streams on CHANNEL_HTTP
 *   config.KEY = VALUE            handed to the program as it is, for example
 *                                 config.election_timeout = 150..300 ms
 *   io_threads = 1                1: disk work in order in one thread;
 *                                 2: fdatasync in a second one, so that
 *                                 reads and writes need not wait for it
 *   busy_poll = 400 us            see live_poll.h (0..1 s)
 *   send_buffer = 8 MiB           bytes kept for one stream before it is
 *                                 reset (64 KiB..1 GiB, KiB and MiB known)
 *   datagram_buffer = 1 MiB       bytes kept for one peer before datagrams
 *                                 to it are dropped
 *   stop_timeout = 5              seconds to leave after SIGTERM (1..600)
 *   log_probes = no               yes: one log line for each probe
 *   log_format = text             or json
 *
 * live_access.h has further keys, such as the files that tls: needs.
 *
 * An address is tcp:HOST:PORT or tls:HOST:PORT with a numeric HOST ([::1] for
 * IPv6), or unix:PATH of at most 107 bytes. Port 0 asks the system for a free
 * one, which the log tells. */
#ifndef SEEDBED_LIVE_CONFIG_H
#define SEEDBED_LIVE_CONFIG_H

#include <glib.h>

#include "nodes/live/config/live_access.h"
#include "nodes/live/config/live_address.h"
#include "nodes/node_set.h"

#define LIVE_LISTEN_MAX 16u
#define LIVE_LABEL_SIZE (NODE_SERVICES_SIZE + 80)

/* The job that the command line asks for. */
typedef enum LiveTask {
    LIVE_RUN = 0,
    LIVE_RECOVER,
    LIVE_FOUND,
    LIVE_CHANGE_PROGRAM,
    LIVE_BACKUP,
    LIVE_RESTORE,
} LiveTask;

typedef struct LiveConfig {
    char *path; /* of the file */
    /* Reads the file for a reload. Replace it for another format. */
    struct LiveConfig *(*load)(const char *path, GError **error);
    NodeId self;
    char *program;
    char *data;
    unsigned node_count;
    unsigned founders; /* config.founders: with how many nodes the cluster
                        * begins; 0: all */
    NodeSet witnesses; /* config.witnesses */
    NodeSet absent;
    bool founds_on_command;
    bool trusts_peers; /* they may run tasks without a certificate */
    SimTime founding_wait;
    bool founds_at_once; /* founding_wait does not apply */
    LiveAddress *peers;  /* [1..node_count]; [0] is unused */
    LiveAddress listen_peers[LIVE_LISTEN_MAX];
    unsigned listen_peer_count;
    LiveAddress listen_clients[LIVE_LISTEN_MAX];
    unsigned listen_client_count;
    LiveAddress listen_http[LIVE_LISTEN_MAX];
    unsigned listen_http_count;
    LiveAccess access;
    bool watches_clients;    /* from the NodeTraits of the program */
    const Permits *permits;  /* as the running program has filled them in */
    GString *program_config; /* "key=value" lines for NodeSetup */
    unsigned io_threads;
    SimTime busy_poll;      /* SIM_NEVER: as the program suggests */
    size_t send_buffer;     /* bytes */
    size_t datagram_buffer; /* bytes */
    unsigned stop_timeout;  /* seconds */
    bool log_probes;
    bool log_json;
    LiveTask task;
    const char *backup; /* the file of LIVE_BACKUP or LIVE_RESTORE; borrowed */
    unsigned attempt;   /* of LIVE_RESTORE; 0 counts as 1 */
    char label[LIVE_LABEL_SIZE]; /* see live_program_label.h */
    GHashTable *lines; /* key -> number of its (last) line, for look-up only */
} LiveConfig;

static inline unsigned
live_config_founders(const LiveConfig *config)
{
    return config->founders != 0 ? config->founders : config->node_count;
}

/* Returns how many nodes a host can know if it starts with @node_count. */
static inline unsigned
live_config_capacity(unsigned node_count)
{
    return MAX(node_count, NODE_SET_MAX);
}

/* Parses @text. @path is its file and appears only in messages. The caller owns
 * the result. On an error, returns NULL and sets @error to one line,
 * `path:line: ...`. */
LiveConfig *live_config_parse(const char *path, const char *text,
                              GError **error);
/* Like live_config_parse(), for the file at @path. */
LiveConfig *live_config_load(const char *path, GError **error);
/* Returns the text of the file, which the caller owns. Returns NULL and sets
 * @error if it cannot be read or is not text. */
char *live_config_read(const char *path, GError **error);
void live_config_free(LiveConfig *config);
/* Reads the files for TLS. live_config_parse() calls it. */
bool live_config_load_tls(LiveConfig *config, GError **error);
/* Returns false if an address of @config needs a file that @fresh lacks, or
 * if only @fresh has a tls.ca without a root. */
bool live_config_fits_tls(const LiveConfig *config, const LiveConfig *fresh,
                          GError **error);
/* Returns false if @config has rules that the program of @permits does not
 * check, or a rule that can allow nothing. */
bool live_config_fits_rules(const LiveConfig *config, const Permits *permits,
                            GError **error);

/* Returns "path:line" of @key, or "path" if the file does not have it. The
 * caller owns it. */
char *live_config_place(const LiveConfig *config, const char *key);
/* Returns one line `path:line: config.KEY: ...`. @text is `KEY: ...`, the
 * reason why the node program refuses its settings. The caller owns the result.
 */
char *live_config_refusal(const LiveConfig *config, const char *text);

#endif
