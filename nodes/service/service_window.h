/* SPDX-License-Identifier: Apache-2.0 */
/* Limits the requests of clients that wait for a commit. An overloaded leader
 * thus commits at its full rate, and still answers in time.
 *
 * A commit takes a base time, and the time for the load ahead of it. The window
 * measures both, as BBR does for TCP. It closes only if commits get slower with
 * their load, so a cluster that is slow but keeps up leaves it open. */
#ifndef SEEDBED_SERVICE_WINDOW_H
#define SEEDBED_SERVICE_WINDOW_H

#include "nodes/raft/raft.h"

/* The load of a request is its size and so many bytes more. */
#define SERVICE_WINDOW_ENTRY 128u
/* The first refusal needs at least this load, unless the leader is on trial or
 * has urgent requests. */
#define SERVICE_WINDOW_ONSET 16384u
/* Up to this load, no queue forms, and no client is refused. */
#define SERVICE_WINDOW_LIGHT 2048u

typedef enum ServiceWindowKind {
    SERVICE_WINDOW_CLIENT,
    SERVICE_WINDOW_URGENT, /* see ServiceRequest.urgent */
    SERVICE_WINDOW_OTHER,  /* such as a heartbeat; it takes no room */
    SERVICE_WINDOW_KINDS
} ServiceWindowKind;

/* A request that waits for its commit. */
typedef struct ServiceWindowEntry {
    ServiceWindowKind kind;
    bool light; /* the load of clients was light when it came */
    uint64_t load;
    uint64_t ahead; /* the load that waited when it came */
} ServiceWindowEntry;

typedef struct ServiceWindow {
    uint64_t loads[SERVICE_WINDOW_KINDS];
    SimTime base;          /* how long a commit takes without a queue */
    SimTime measured_at;   /* when a light load showed the base time, or 0 */
    uint64_t rate, peak;   /* load per second: of late, and at most */
    bool queues;           /* the last commit has waited in a queue */
    SimTime hurries_until; /* an urgent commit is recent before this time */
    /* A series of refusals: its times, and the requests of clients in it. */
    SimTime limits_since, limits_until;
    uint64_t asked, refused;
} ServiceWindow;

/* Call it when @raft begins to lead. */
void service_window_begin(ServiceWindow *window, const Raft *raft);
/* Returns true if the next request of a client must be refused. */
bool service_window_refuses(ServiceWindow *window, const Raft *raft);
/* Returns true if many requests were refused, for over an election timeout. */
bool service_window_is_overrun(const ServiceWindow *window, const Raft *raft);
/* Counts a request of @size bytes that the leader has proposed. */
ServiceWindowEntry service_window_add(ServiceWindow *window,
                                      ServiceWindowKind kind, size_t size);
/* @entry is committed after the time @took. @last is false if a later request
 * is committed with it, because @entry has then also waited for that one. */
void service_window_commit(ServiceWindow *window, const Raft *raft,
                           ServiceWindowEntry entry, SimTime took, bool last);

#endif
