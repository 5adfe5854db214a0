/* SPDX-License-Identifier: Apache-2.0 */
/* A companion that reports one more violation in every second run. The file
 * `odd` in the current folder comes and goes with each run. The digests of all
 * runs are equal. */
#include <stdio.h>

#include "nodes/node_companion.h"

static int is_odd;

static void *
watch(const NodeWatch *run)
{
    is_odd = remove("odd") != 0 && fclose(fopen("odd", "w")) == 0;
    return (void *)run;
}

static void
on_event(void *data, const NodeEvent *event)
{
    const NodeWatch *run = data;

    (void)event;
    run->violate(run, "planted", 0, "the first violation");
    if (is_odd) {
        run->violate(run, "planted", 0, "the second violation");
    }
}

static void
release(void *data)
{
    (void)data;
}

NODE_EXPORT const NodeCompanion *
seedbed_companion(void)
{
    static const NodeCompanion companion = {.abi = COMPANION_ABI,
                                            .size = sizeof companion,
                                            .name = "more",
                                            .watch = watch,
                                            .event = on_event,
                                            .free = release};

    return &companion;
}
