/* SPDX-License-Identifier: Apache-2.0 */
/* The variables of a host that switch marks and hooks. */
#ifndef SEEDBED_HOOK_NAMES_H
#define SEEDBED_HOOK_NAMES_H

#define HOOK_NAMES_MARKS_FILE "/dev/seedbed-marks"
#define HOOK_NAMES_MARKS      "SEEDBED_MARKS=" HOOK_NAMES_MARKS_FILE
#define HOOK_NAMES_OFF        "SEEDBED_HOOKS=off"
/* In a plan, before the number of a client group that needs hooks. */
#define HOOK_NAMES_PLAN "# hooks: clients."

#endif
