/* SPDX-License-Identifier: Apache-2.0 */
/* Tests what no run shows: that the order of probes is fair, and that nonsense
 * with a good checksum does no harm. */
#include "nodes/membership/swim/swim_program.h"

#include <check.h>
#include <stdlib.h>

#include "nodes/membership/swim/swim.h"
#include "nodes/membership/swim/swim_wire.h"

#define NODES 4u

static void *node;
static Effects fx;

static void
step(Input input)
{
    static uint64_t steps;

    input.now = ++steps * SIM_MS;
    input.dice = (Dice){7, steps};
    effects_reset(&fx);
    swim_program.step(node, &input, &fx);
}

static void
ring(SwimTimer timer)
{
    step((Input){.kind = INPUT_TIMER,
                 .timer.id = member_timer(CHANNEL_MEMBERSHIP, timer)});
}

static void
start(void)
{
    char error[100];

    node = swim_program.make(
        &(NodeSetup){.self = 4,
                     .node_count = NODES,
                     .config = "acquainted=4\nreclaim_after=1 ms"},
        error, sizeof(error));
    effects_init(&fx);
    step((Input){.kind = INPUT_START, .start.incarnation = 1});
}

static void
end(void)
{
    swim_program.free(node);
    effects_clear(&fx);
}

/* Returns the receiver of the step's last message, or 0. Each must be another
 * node. */
static NodeId
receiver(void)
{
    NodeId to = 0;

    for (unsigned i = 0; i < fx.count; i++) {
        if (fx.items[i].kind == EFFECT_SEND) {
            to = link_peer(fx.items[i].send.link);
            ck_assert(to >= 1 && to < NODES);
        }
    }
    return to;
}

/* Each of the 6 orders of a round follows each other one equally often. */
START_TEST(fair_order)
{
    unsigned counts[36] = {0}, last = 0;

    start();
    for (unsigned round = 0; round < 36 * 500; round++) {
        NodeId to[3];
        unsigned order;

        for (unsigned i = 0; i < 3; i++) {
            ring(SWIM_TIMER_PERIOD);
            to[i] = receiver();
        }
        ck_assert(to[0] * to[1] * to[2] == 6);
        order = (to[0] - 1) * 2 + (to[1] > to[2]);
        counts[last * 6 + order]++;
        last = order;
    }
    for (unsigned i = 0; i < 36; i++) {
        ck_assert(counts[i] > 410 && counts[i] < 590);
    }
    end();
}
END_TEST

START_TEST(nonsense)
{
    Stream random = {1, 0};
    unsigned answers = 0;
    Effects memory;

    start();
    effects_init(&memory);
    for (unsigned i = 0; i < 30000; i++) {
        uint16_t drawn[8];
        SwimUpdate update;
        SwimMessage message;

        for (unsigned k = 0; k < G_N_ELEMENTS(drawn); k++) {
            drawn[k] = (uint16_t)stream_below(&random, 6);
        }
        update = (SwimUpdate){i / 50 + drawn[0], drawn[1], drawn[2],
                              drawn[3],          drawn[4], drawn[5]};
        message = (SwimMessage){(SwimKind)(i % 9), i, drawn[6], 1, &update};
        step((Input){.kind = INPUT_MESSAGE,
                     .message = {link_datagram(drawn[7] + 1u),
                                 CHANNEL_MEMBERSHIP,
                                 swim_wire_encode(&message, &memory)}});
        answers += receiver() != 0;
        ring((SwimTimer)(SWIM_TIMER_PERIOD + i % 5));
        receiver();
        effects_reset(&memory);
    }
    ck_assert_uint_gt(answers, 1000);
    effects_clear(&memory);
    end();
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("swim_program");
    TCase *tests = tcase_create("swim");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, fair_order);
    tcase_add_test(tests, nonsense);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
