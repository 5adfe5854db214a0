/* SPDX-License-Identifier: Apache-2.0 */
/* The state machine of all declared services of a node. For nodes/service, they
 * are one Service, so that a command can span several of them. It takes an
 * Envelope whose body is packed, and answers with an Outcome. */
#ifndef SEEDBED_MACHINE_H
#define SEEDBED_MACHINE_H

#include "nodes/declared/catalog.h"
#include "nodes/declared/envelope.h"
#include "nodes/service/service.h"

/* What the node tells its machine, and learns from it. */
typedef struct MachineHost {
    Service service; /* for service_protocol(); first, to find the rest */
    const Catalog *catalog;
    Bytes *settings; /* of this node: Variables of proto/call.proto */
    uint64_t budget; /* of INPUT_MEMORY, or 0 */
    bool checks;     /* run the invariants, and state_checks.h */
    bool follows;    /* leave the invariants to the leader */
    bool upgraded; /* this node leads, and all members know CallState.strict */
    /* Called while a command is applied, for each event that it has published;
     * with NULL after a snapshot was restored. It must not call the machine.
     * May be NULL. */
    void (*published)(void *context, const char *topic);
    /* Sets what only the node knows in a Status of call.proto. May be NULL. */
    void (*fill_status)(void *context, void *status);
    void *context;
    char *broken; /* NULL, or why one of the checks has failed first */
} MachineHost;

/* The Service.make() of host->service returns a Machine. */
typedef struct Machine Machine;

/* Fills in @host, which must not move. @catalog is borrowed. */
void machine_host_init(MachineHost *host, const Catalog *catalog);
void machine_host_clear(MachineHost *host);
/* Takes the settings of the services and of this layer from @config, and
 * appends its other lines to @rest. Call it before the first step, and for
 * INPUT_CONFIG. If a value is wrong, returns false with one line in @error, and
 * changes nothing. */
bool machine_host_configure(MachineHost *host, const char *config,
                            GString *rest, char *error, size_t error_size);

/* Runs a query on the state of this node. The result is valid until the next
 * call of the machine. @waited is hash_slice() of the pattern that the query
 * has waited for, or 0. Adds the bytes that it has read to @work. */
Outcome machine_query(Machine *machine, const Envelope *envelope,
                      uint64_t waited, size_t *work);
/* Call it when all queries that events have woken have run. Until the next
 * time, machine_query() also finds the newer events that are trimmed. */
void machine_events_read(Machine *machine);
/* Returns an estimate of the memory of all tables. */
uint64_t machine_bytes(const Machine *machine);
/* Returns the lower of MachineHost.budget and cluster_memory; 0 is none. */
uint64_t machine_budget(const Machine *machine);
/* Returns true if the budget still has the rules of version 0.1.0. */
bool machine_has_old_rules(const Machine *machine);

#endif
