/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-node: runs one node, either live on sockets and files or simulated in
 * a process that seedbed starts. */
#include <stdio.h>
#include <string.h>

#include "nodes/bugs.h"
#include "nodes/host/child_setup.h"
#include "nodes/host/programs.h"
#include "nodes/host/stamp.h"
#include "nodes/live/live.h"
#include "nodes/live/live_keeper.h"
#include "nodes/live/live_standard.h"
#include "nodes/raft/raft_snapshot.h"

static const char usage[] =
    "Example:\n"
    "  seedbed-node --config /etc/seedbed/1.conf\n"
    "\n"
    "Usage: seedbed-node --config FILE [--found | --change-program]\n"
    "       seedbed-node --config FILE --backup OUT\n"
    "       seedbed-node --config FILE --restore IN [--attempt N]\n"
    "       seedbed-node --unsafe-recover FILE | --simulated\n"
    "  --config FILE   run the node that FILE describes on real sockets and\n"
    "                  files until SIGTERM; FILE has `key = value` lines:\n"
    "                    self = 1\n"
    "                    program = raft-kv\n"
    "                    data = /var/lib/seedbed/1\n"
    "                    peer.1 = tls:10.0.0.1:7001\n"
    "                    peer.2 = tls:10.0.0.2:7001\n"
    "                    peer.3 = tls:10.0.0.3:7001\n"
    "                    listen.clients = tls:0.0.0.0:8001\n"
    "                    tls.certificate = node-10.0.0.1.pem\n"
    "                    tls.key = node-10.0.0.1.key\n"
    "                    tls.ca = ca.pem\n"
    "                    permit = certificate:alice read,write app/\n"
    "                    config.election_timeout = 150..300 ms\n"
    "                  Exit codes: 0 stopped, 1 halted, 254 bad FILE,\n"
    "                  255 failed\n"
    "  --found         let this node found a new cluster once, and exit\n"
    "  --backup OUT    write the state of the cluster to the new file OUT, "
    "and\n"
    "                  exit; the node of FILE must be running\n"
    "  --restore IN    make this node a founder of a new cluster that has the\n"
    "                  state in IN, and exit; do that for each founder\n"
    "  --attempt N     this is restore N (1 to 99) since IN was made\n"
    "  --change-program\n"
    "                  give the folder to the program in FILE, and exit; read\n"
    "                  OTHER PROGRAMS in seedbed-node(1) first\n"
    "  --unsafe-recover FILE\n"
    "                  make this stopped node the only member of its cluster,\n"
    "                  and exit. Writes that it lacks are LOST; read\n"
    "                  LOST MAJORITY in seedbed-node(1) first\n"
    "  --simulated     run a simulated node, controlled through descriptor 3;\n"
    "                  only for `seedbed run --isolation process`\n"
    "  --version       print the version\n";

/* An older simulator sends no names, only a mask with one bit for each planted
 * bug. */
static const NodeProgram *
find(const ControlSetup *setup, char *error, size_t error_size)
{
    char **name = setup->bug_names;

    bugs_set_mask(name == NULL ? setup->bugs : 0);
    for (; name != NULL && *name != NULL; name++) {
        int number = bugs_find(*name);

        if (number < 0) {
            snprintf(error, error_size,
                     "this seedbed-node has no planted bug '%s'", *name);
            return NULL;
        }
        bugs_on[number] = true;
    }
    return programs_find(setup->program, error, error_size);
}

/* Runs `--config @path @option`. */
static int
run_task(const char *path, const char *option)
{
    if (strcmp(option, "--found") == 0) {
        return live_main(path, LIVE_FOUND, NULL, 0);
    }
    if (strcmp(option, "--change-program") == 0) {
        return live_main(path, LIVE_CHANGE_PROGRAM, NULL, 0);
    }
    fprintf(stderr,
            "seedbed-node: found '%s', expected --found, --change-program, "
            "--backup OUT or --restore IN; "
            "see seedbed-node --help\n",
            option);
    return LIVE_BAD_CONFIG;
}

int
main(int argc, char **argv)
{
    if (argc == 2 && strcmp(argv[1], "--simulated") == 0) {
        return child_run_setup(find);
    }
    if (argc == 1 && strcmp(argv[0], LIVE_KEEPER_NAME) == 0) {
        return live_keeper_main();
    }
    live_standard_hold_hangup(true);
    live_standard_hold();
    if (argc == 3 && strcmp(argv[1], "--config") == 0) {
        return live_main(argv[2], LIVE_RUN, NULL, 0);
    }
    if (argc == 4 && strcmp(argv[1], "--config") == 0) {
        return run_task(argv[2], argv[3]);
    }
    if (argc == 4 && strcmp(argv[2], "--config") == 0) {
        return run_task(argv[3], argv[1]);
    }
    for (int at = 1; (argc == 5 || argc == 7) && at <= 3; at += 2) {
        bool restores = strcmp(argv[4 - at], "--restore") == 0;
        guint64 attempt = 1;

        if (argc == 7 && !restores && strcmp(argv[at], "--config") == 0) {
            fprintf(stderr,
                    "seedbed-node: found '%s', expected no option after %s\n",
                    argv[5], argv[4 - at]);
            return LIVE_BAD_CONFIG;
        }
        if (argc == 7 && restores &&
            (strcmp(argv[5], "--attempt") != 0 ||
             !g_ascii_string_to_unsigned(argv[6], 10, 1, RAFT_ATTEMPT_MAX,
                                         &attempt, NULL))) {
            fprintf(stderr,
                    "seedbed-node: found '%s %s', expected --attempt 1 to %u\n",
                    argv[5], argv[6], RAFT_ATTEMPT_MAX);
            return LIVE_BAD_CONFIG;
        }
        if (strcmp(argv[at], "--config") == 0 &&
            (restores ||
             (argc == 5 && strcmp(argv[4 - at], "--backup") == 0))) {
            return live_main(argv[at + 1],
                             restores ? LIVE_RESTORE : LIVE_BACKUP,
                             argv[5 - at], (unsigned)attempt);
        }
    }
    if (argc == 3 && strcmp(argv[1], "--unsafe-recover") == 0) {
        return live_main(argv[2], LIVE_RECOVER, NULL, 0);
    }
    if (argc == 2 && strcmp(argv[1], "--version") == 0) {
        stamp_print_version("seedbed-node");
        return live_standard_end("seedbed-node", 0);
    }
    if (argc == 2 && strcmp(argv[1], "--help") == 0) {
        fputs(usage, stdout);
        return live_standard_end("seedbed-node", 0);
    }
    if (argc == 1) {
        fputs(usage, stderr);
    } else if (strcmp(argv[1], "--config") == 0 ||
               strcmp(argv[1], "--unsafe-recover") == 0) {
        fprintf(stderr,
                "seedbed-node: %s: found %d arguments, expected one "
                "configuration file; see seedbed-node --help\n",
                argv[1], argc - 2);
    } else {
        fprintf(stderr,
                "seedbed-node: found '%s', expected --config FILE; see "
                "seedbed-node --help\n",
                argv[argc - 1]);
    }
    return 254;
}
