/* SPDX-License-Identifier: Apache-2.0 */
/* The environment of one test: a mycelium-broker in the working directory, its
 * settings, its metrics and its use of the machine. */
#ifndef SEEDBED_SITE_H
#define SEEDBED_SITE_H

#include "tests/mycelium/actor.h"

typedef struct Site {
    bool full;           /* use the full sizes, and judge deadlines */
    unsigned unmet;      /* figures that missed their requirement */
    const char *command; /* starts the broker; NULL: mycelium-broker */
    unsigned starts;     /* of mycelium-broker */
    Actor broker;
    unsigned idle_descriptors; /* before the first client came */
} Site;

typedef struct SiteUsage {
    double memory, peak_memory; /* resident bytes */
    double addresses;           /* virtual bytes */
    double cpu_s;
    unsigned descriptors; /* without those of existing logs of topics */
} SiteUsage;

/* Writes the usual settings and @more. If @more is NULL, the file only names
 * the socket. */
void site_configure(const char *more);
/* Lets site_start() run seedbed-node instead, with the folder `data` and these
 * further lines of its file. */
void site_use_node(Site *site, const char *more);
/* Starts a daemon that logs to broker.log. */
Actor site_spawn(const char *command);
/* Starts the broker, and waits until it is healthy. */
void site_start(Site *site);
/* Stops it with SIGTERM, and demands an orderly end. */
void site_stop(Site *site);
/* Demands that no connection, descriptor or process is left. */
void site_finish(Site *site);
SiteUsage site_usage(const Site *site);
/* Returns how often the broker's log has @text. */
unsigned site_logged(const char *text);

/* Returns the body, or NULL unless the status is 200. The caller frees it. */
char *site_get(const char *path);
/* The same for the broker at another Unix socket. */
char *site_get_from(const char *socket_path, const char *path);
bool site_healthy(void);
/* Returns the sum of the series of a metric that have a label with this
 * @value, or of all if it is NULL. There must be such a series. */
uint64_t site_metric(const char *name, const char *value);

/* With full sizes, prints a figure beside its requirement. @relation is '<' or
 * '>'. */
void site_figure(Site *site, const char *what, double value, char relation,
                 double limit, const char *unit);
/* With full sizes, prints a rate or a latency. It depends on the machine, so it
 * is not judged. */
void site_speed(const Site *site, const char *what, double value,
                const char *unit);

#endif
