/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the files of a run folder for a report. All of them are checked. */
#ifndef SEEDBED_REPORT_DATA_H
#define SEEDBED_REPORT_DATA_H

#include <glib.h>
#include <json-glib/json-glib.h>
#include <stdbool.h>

#include "sim/report/chart_layout.h"
#include "sim/util/json_read.h"

/* A band of roles.csv; roles are those of metrics.h. */
typedef struct ReportRole {
    NodeId node;
    unsigned role;
    uint64_t term;
    SimTime start, end;
    const char *rest; /* "waiting" or "done" in place of "down"; or NULL */
} ReportRole;

#define REPORT_ROLE_LEADER 3u
#define REPORT_ROLE_DOWN   4u
#define REPORT_ROLE_UP     5u
#define REPORT_ROLE_COUNT  7u

/* A row of faults.csv. */
typedef struct ReportFault {
    uint64_t line;
    char *kind, *whom;
    SimTime start, end;
} ReportFault;

/* A time in which a node is paused, or cut off by a partition. */
typedef struct ReportHit {
    NodeId node;
    bool paused;
    SimTime start, end;
} ReportHit;

/* A row of clocks.csv. */
typedef struct ReportClock {
    NodeId node;
    SimTime at;
    int64_t ahead_ns, drift_ppb;
} ReportClock;

typedef struct ReportData {
    JsonNode *run; /* run.json */
    char *title;   /* of the scenario; if it has none, its name */
    unsigned node_count;
    char
        *members[NODE_ID_SIMULATED_MAX + 1]; /* by host: "storage:2", or NULL */
    /* By host: "worker", "api:2" in a group of several, or else "n3" or "c7".
     * Host 0 has "". */
    char *names[NODE_ID_SIMULATED_MAX + 1];
    bool has_commands; /* some hosts are Linux programs */
    SimTime end;
    /* When the first violation began and what happened then, if it was found
     * later. Otherwise `onset` is "". */
    SimTime since;
    const char *onset;     /* borrowed from `run` */
    GArray *roles;         /* ReportRole, by node and time as in the file */
    GArray *hits;          /* ReportHit */
    GArray *faults;        /* ReportFault */
    GPtrArray *tests;      /* JsonNode: the lines of tests.jsonl */
    GArray *clocks;        /* ReportClock; empty if all are exact */
    char *scenario, *plan; /* contents of the files; NULL: missing */
    char *story;           /* all lines; NULL: folder of an older build */
    char *crash;           /* how a node crashed; NULL: none did */
    char *events;          /* the last lines of a text trace; NULL: none */
    GPtrArray *pictures;   /* file names of SVG files; series first */
    Charts *charts;
    bool has_roles; /* a node was more than up or down */
} ReportData;

/* Reads @folder. The caller owns the result. On an error, returns NULL and sets
 * @error to one line that says what is missing or wrong. */
ReportData *report_data_load(const char *folder, GError **error);
/* Returns "storage:2", or NULL if the group of @node has no name. Borrowed. */
const char *report_data_member(const ReportData *data, NodeId node);
/* Returns "crash redis" for Linux programs, and otherwise "crash n2 (redis)".
 * The caller owns the result. */
char *report_data_fault(const ReportData *data, const ReportFault *fault);
void report_data_free(ReportData *data);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(ReportData, report_data_free)

/* Returns "follower", "leader", "down", ... */
const char *report_role_name(unsigned role);
/* Returns the role and term of @node at @at, or NULL if it stated none. */
const ReportRole *report_role_at(const ReportData *data, NodeId node,
                                 SimTime at);

/* Returns when the run ended and failed. @run is the object of run.json. */
ChartRun report_json_times(JsonNode *run);

/* Returns true if a client has begun an operation (nodes/client.h). */
bool report_data_has_operations(const ReportData *data);

#endif
