/* SPDX-License-Identifier: Apache-2.0 */
/* Translates a service of a Compose project into a group of a scenario. */
#ifndef SEEDBED_COMPOSE_SERVICE_H
#define SEEDBED_COMPOSE_SERVICE_H

#include "nodes/node.h"
#include "sim/linux/compose/compose_project.h"

typedef struct ComposeService {
    Compose *compose;
    const ComposeProject *project;
    const YamlNode *services; /* all that run */
    const YamlNode *node;     /* this one; its key is its name */
    const char *tests_name;   /* the service that runs the tests, or NULL */
    bool tests_command;       /* that service was made for a command */
    bool tests;               /* it becomes a group of clients */
    bool awaits_image;        /* for a health check that only an image has */
    YamlNode *group;          /* the result */
} ComposeService;

/* Sets @service->group. */
void compose_service_translate(ComposeService *service);
/* Returns the name of the image of the service @node, or NULL. */
const YamlNode *compose_service_image(const ComposeService *service,
                                      const YamlNode *node);
/* Returns the number of replicas of the service @node, which may be 0. */
unsigned compose_service_count(Compose *compose, const YamlNode *node);
/* Returns how long health checks may delay the start, after the translation. */
SimTime compose_service_wait(const ComposeService *service);
/* Returns the map or list @key of the group, and adds it if it is missing. */
YamlNode *compose_service_part(ComposeService *service, const char *key,
                               YamlKind kind);

#endif
