/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that use this machine's programs, in the current folder. */
#ifndef SEEDBED_COMPOSE_HOST_H
#define SEEDBED_COMPOSE_HOST_H

#include "sim/linux/compose/compose_tree.h"

/* Returns a service without an image that runs the list of words @command.
 * @job is the key "x-job" of workflow_job_read(), or NULL. */
YamlNode *compose_host_service(Compose *compose, const YamlNode *command,
                               const YamlNode *job);

#endif
