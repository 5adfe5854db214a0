/* SPDX-License-Identifier: Apache-2.0 */
/* Tests which new settings a replicated service accepts while it runs. */
#include <check.h>
#include <glib.h>
#include <stdlib.h>

#include "nodes/effects.h"
#include "nodes/services/kv/raft_kv.h"
#include "nodes/probes.h"

static const struct {
    const char *settings; /* at first "heartbeat=40 ms\nsegment_size=1 MiB" */
    const char *told;     /* changed, kept, names or reason */
} rows[] = {
    {"heartbeat=40 ms\n", "0 0 "},
    {"heartbeat=30 ms\nelection_timeout=200..400 ms\npre_vote=off\n", "3 0 "},
    /* A missing setting gets its default again. */
    {"", "1 0 "},
    {"heartbeat=40 ms\nsegment_size=2 MiB\ninflight_max=2\n",
     "0 2 inflight_max segment_size"},
    {"heartbeat=40 ms\nreads=index\n", "1 0 "},
    {"pending_max_bytes=1 KiB\nsegment_size=2 MiB\n", "2 1 segment_size"},
    /* With a threshold, the default of snapshot_spacing is 0. */
    {"heartbeat=40 ms\nsnapshot_threshold=8192\n", "1 0 "},
    {"heartbeat=40 ms\nsnapshot_threshold=8192\nsnapshot_spacing=64 MiB\n",
     "0 0 "},
    /* Either all settings are valid, or none is changed. */
    {"snapshot_threshold=5\nbeat=20 ms\n", "0 0 beat: found an unknown key"},
    {"heartbeat=100 ms\n",
     "0 0 heartbeat: more than half of the least election_timeout"},
};

static void *
make(void)
{
    NodeSetup setup = {
        .self = 1,
        .node_count = 3,
        .config = "heartbeat=40 ms\nsegment_size=1 MiB\n",
    };
    char error[256] = "";
    void *node = raft_kv_program.make(&setup, error, sizeof(error));

    ck_assert_msg(node != NULL, "%s", error);
    return node;
}

/* Gives @node new settings and returns what it reports about them. */
static char *
tell(void *node, const char *settings)
{
    Input input = {.kind = INPUT_CONFIG, .config = {slice_text(settings)}};
    const Effect *effect;
    Slice names = slice_of("", 0);
    Effects fx;
    char *told;

    effects_init(&fx);
    raft_kv_program.step(node, &input, &fx);
    ck_assert_uint_eq(fx.count, 1);
    effect = &fx.items[0];
    ck_assert_int_eq(effect->kind, EFFECT_PROBE);
    ck_assert_uint_eq(effect->probe.id, PROBE_CONFIG);
    ck_assert_uint_eq(effect->probe.count, 2);
    if (effect->part_count > 0) {
        names = effect->parts[0];
    }
    told = g_strdup_printf("%u %u %.*s", (unsigned)effect->probe.values[0],
                           (unsigned)effect->probe.values[1], (int)names.size,
                           (const char *)names.data);
    effects_clear(&fx);
    return told;
}

START_TEST(tells_what_changes)
{
    void *node = make();
    g_autofree char *told = tell(node, rows[_i].settings);
    g_autofree char *again = tell(node, "heartbeat=40 ms\n");

    ck_assert_str_eq(told, rows[_i].told);
    /* The old settings must restore exactly what had changed. */
    ck_assert_int_eq(again[0], rows[_i].told[0]);
    ck_assert_str_eq(again + 1, " 0 ");
    raft_kv_program.free(node);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_settings");
    TCase *settings = tcase_create("settings");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(settings, tells_what_changes, 0, G_N_ELEMENTS(rows));
    suite_add_tcase(suite, settings);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
