/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a job of a GitHub workflow as a Compose file. */
#ifndef SEEDBED_WORKFLOW_JOB_H
#define SEEDBED_WORKFLOW_JOB_H

#include "sim/linux/compose/compose_tree.h"

/* Returns a Compose file for the job of @workflow that the settings choose. Its
 * key "x-job" has the `env` of the tests, and the job's `container`. */
YamlNode *workflow_job_read(Compose *compose, const YamlNode *workflow);

#endif
