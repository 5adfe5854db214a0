/* SPDX-License-Identifier: Apache-2.0 */
/* The tests, which README.md describes, and what they share. */
#ifndef SEEDBED_ORDEAL_H
#define SEEDBED_ORDEAL_H

#include "tests/mycelium/trial.h"

/* The exit code of a test that cannot run here, and has said why. */
#define ORDEAL_SKIPPED 77

void ordeal_fuzz(Site *site);
void ordeal_churn(Site *site);
void ordeal_half_open(Site *site);
void ordeal_deaf(Site *site);
void ordeal_full_disk(Site *site);
void ordeal_full_cluster(Site *site);
void ordeal_kill_broker(Site *site);
void ordeal_kill_cluster(Site *site);
void ordeal_kill_kv(Site *site);
void ordeal_kill_platform(Site *site);
void ordeal_recover_broker(Site *site);
void ordeal_recover_cluster(Site *site);
void ordeal_recover_kv(Site *site);

/* Returns the number in the environment's variable @name, or @usual. */
unsigned ordeal_setting(const char *name, unsigned usual);
/* Mounts a tmpfs at @folder, or skips the test. */
void ordeal_mount(const char *folder, unsigned megabytes);
/* Returns true if the broker was built with AddressSanitizer. */
bool ordeal_is_sanitized(const Site *site);
/* Adds an option for the sanitizer of the programs that start later. */
void ordeal_tell_sanitizer(const char *option);

/* Correct clients, which work on their own topics during a test. */
typedef struct OrdealWitness {
    Pair pairs[2]; /* in memory; durable */
    unsigned rate; /* messages per second, of each pair */
    uint64_t count;
    double worst_ms;
} OrdealWitness;

/* The settings of their topics. Only a pattern with `>` or five words matches
 * these names. */
#define ORDEAL_WITNESS_SETTINGS                                                \
    "config.topic.a.b.c.d.memory.buffer_bytes = 256 MiB\n"                     \
    "config.topic.a.b.c.d.disk.buffer_bytes = 256 MiB\n"                       \
    "config.topic.a.b.c.d.disk.durable = yes\n"                                \
    "config.topic.a.b.c.d.disk.routing = queue\n"                              \
    "config.topic.a.b.c.d.disk.retention_size = 1 MiB\n"                       \
    "config.topic.a.b.c.d.disk.log_segment_size = 1 MiB\n"

/* Starts the broker, and then these clients. */
OrdealWitness ordeal_start(Site *site);
/* Sets connection_timeout for new clients. Those that are connected keep their
 * longer one, so that a busy machine does not end them. */
void ordeal_set_timeout(Site *site, unsigned seconds);
/* Calls @work again and again until it returns true, while the clients pass
 * messages. All must arrive once and in order, and no connection may break. */
void ordeal_during(OrdealWitness *witness, bool (*work)(void *context),
                   void *context);
/* Ends the clients, and prints their figures. */
void ordeal_finish(Site *site, OrdealWitness *witness);

#endif
