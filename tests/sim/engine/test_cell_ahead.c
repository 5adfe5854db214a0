/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that several inputs are handed over at once where possible, and that
 * the results are the same as with one at a time. */
#include <check.h>
#include <string.h>

#include "nodes/host/control.h"
#include "sim/engine/cell.h"

#define SCENARIO                                                               \
    "title: one host\n"                                                        \
    "duration: 1 s\n"                                                          \
    "nodes: {count: 2, cpu: {input: 0, byte: 0, call: 0}}\n"                   \
    "network: {links: \"delay 10ms\"}\n"                                       \
    "disk: {sync: 2 ms, read: 1 ms}\n"

/* A carrier for which hand-offs are expensive. Its program answers each message
 * with one to host 2. The first letter of the message says what else it
 * does. */
typedef struct Many {
    Carrier carrier;
    GString *log; /* "3 " for a hand-off of three inputs */
} Many;

static bool
many_start(Carrier *carrier, const NodeSetup *setup, GError **error)
{
    (void)carrier;
    (void)setup;
    (void)error;
    return true;
}

static void
answer(const Input *input, Effects *fx)
{
    Slice text = input->message.bytes;

    effects_send(fx, link_datagram(2), CHANNEL_ECHO, &text, 1);
    switch (text.data[0]) {
    case 's':
        effects_sync(fx, input->dice.counter + 1, NULL, 0);
        break;
    case 't':
        effects_timer(fx, 1, input->now + DISK_CACHE_TIME / 2);
        break;
    case 'h':
        effects_halt(fx, "enough");
        break;
    default:
        break;
    }
}

static unsigned
many_step(Carrier *carrier, const Input *inputs, unsigned count, Effects *fx,
          unsigned *done, CarrierDeath *death)
{
    Many *many = (Many *)carrier;
    SimTime due = SIM_NEVER;

    g_string_append_printf(many->log, "%u ", count);
    for (*done = 0; *done < count;) {
        const Input *input = &inputs[*done];
        Effects *own = &fx[*done];

        ck_assert_uint_eq(own->count, 0);
        if (input->kind == INPUT_MESSAGE) {
            if (input->message.bytes.data[0] == 'd') {
                *death = (CarrierDeath){.died = true, .text = "of this"};
                return 0;
            }
            answer(input, own);
        }
        if (++*done < count &&
            !control_may_go_on(own, 1, &inputs[*done], &due)) {
            break;
        }
    }
    return *done;
}

static void
many_kill(Carrier *carrier)
{
    (void)carrier;
}

static const CarrierOps batching = {.name = "many",
                                    .batches = true,
                                    .start = many_start,
                                    .step = many_step,
                                    .kill = many_kill,
                                    .free = many_kill};
static const CarrierOps single = {.name = "one",
                                  .start = many_start,
                                  .step = many_step,
                                  .kill = many_kill,
                                  .free = many_kill};

static void
put(Cell *cell, SimTime at, EventClass class, uint64_t seq, Event event)
{
    Event key = event_key(at, cell->id, class, 2, seq, 0);

    event.at = key.at;
    event.order1 = key.order1;
    event.order2 = key.order2;
    event.flags = 2;
    queue_push(cell->queue, &event);
}

/* Logs a line for each event: the time, the input, and how many messages
 * left. */
static void
run(Cell *cell, SimTime end, GString *seen)
{
    Event event;

    while (queue_pop_before(cell->queue, end, &event)) {
        const Record *record = &cell->out->record;

        cell_look_ahead(cell, &event, end);
        if (cell_handle(cell, &event)) {
            const Input *input = record->input;
            unsigned sent = 0;

            for (unsigned i = 0; i < record->fact_count; i++) {
                sent += record->facts[i].kind == FACT_SEND;
            }
            g_string_append_printf(seen, "%.1f %s%.*s sent %u%s\n",
                                   (double)event_at(&event) / 1e6,
                                   input == NULL                  ? "-"
                                   : input->kind == INPUT_TIMER   ? "timer"
                                   : input->kind == INPUT_SYNCED  ? "synced"
                                   : input->kind == INPUT_MESSAGE ? ""
                                                                  : "start",
                                   input != NULL && input->kind == INPUT_MESSAGE
                                       ? (int)input->message.bytes.size
                                       : 0,
                                   input != NULL && input->kind == INPUT_MESSAGE
                                       ? (const char *)input->message.bytes.data
                                       : "",
                                   sent, record->death != NULL ? " dies" : "");
        }
        cell_forget(cell);
    }
}

/* @messages arrive at intervals of @gap, from 1 ms on. Returns the hand-offs.
 * @seen gets the log. */
static char *
hand_over(const CarrierOps *ops, const char *const *messages, SimTime gap,
          GString *seen)
{
    GError *error = NULL;
    Scenario *scenario =
        scenario_parse(SCENARIO, strlen(SCENARIO), "test", NULL, 0, 1, &error);
    CellWorld world = {.scenario = scenario,
                       .output = cell_output_new(),
                       .partition = partition_new(2),
                       .ways = ways_new(scenario, 1, 2),
                       .seed = 1,
                       .host_count = 2};
    Many many = {.carrier = {.ops = ops, .node = 1}, .log = g_string_new("")};
    Cell *cell = cell_new(&world, 1, &many.carrier, "", false);
    Event event;

    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    cell->queue = queue_new();
    cell->outbox = g_array_new(FALSE, FALSE, sizeof(Event));
    put(cell, 0, EVENT_CLASS_START, 1, (Event){.kind = EVENT_START});
    run(cell, 1, seen);
    g_string_truncate(many.log, 0);
    for (unsigned i = 0; messages[i] != NULL; i++) {
        put(cell, SIM_MS + i * gap, EVENT_CLASS_MESSAGE, i + 2,
            (Event){.kind = EVENT_DATAGRAM,
                    .datagram.channel = CHANNEL_ECHO,
                    .data = bytes_copy(messages[i], strlen(messages[i]))});
    }
    run(cell, 100 * SIM_MS, seen);
    for (unsigned i = 0; i < cell->outbox->len; i++) {
        cell_event_drop(&g_array_index(cell->outbox, Event, i));
    }
    g_array_free(cell->outbox, TRUE);
    while (queue_pop(cell->queue, &event)) {
        cell_event_drop(&event);
    }
    queue_free(cell->queue);
    cell_free(cell);
    cell_output_free(world.output);
    partition_free(world.partition);
    ways_free(world.ways);
    scenario_free(scenario);
    return g_string_free(many.log, FALSE);
}

static const struct {
    const char *name;
    SimTime gap;
    const char *messages[6];
    const char *hand_offs; /* inputs in each */
} table[] = {
    {"at once", 0, {"a", "b", "c", "e"}, "4 "},
    {"alone", 0, {"a"}, "1 "},
    {"before the disk could answer",
     DISK_CACHE_TIME / 4,
     {"a", "b", "c"},
     "3 "},
    {"after it could", DISK_CACHE_TIME, {"a", "b", "c"}, "1 1 1 "},
    {"a sync holds nobody up", 0, {"s", "b", "c"}, "3 1 "},
    {"a timer does, from when it is due",
     DISK_CACHE_TIME / 4,
     {"t", "b", "c", "e"},
     "4 1 1 1 "},
    {"a halt ends it", 0, {"a", "h", "c", "e"}, "4 "},
    {"a death too", 0, {"a", "b", "d", "e"}, "4 "},
    {"the first dies", 0, {"d", "b"}, "2 "},
};

START_TEST(test_hand_offs)
{
    g_autoptr(GString) want = g_string_new(NULL);
    g_autoptr(GString) got = g_string_new(NULL);
    g_autofree char *one_by_one =
        hand_over(&single, table[_i].messages, table[_i].gap, want);
    g_autofree char *together =
        hand_over(&batching, table[_i].messages, table[_i].gap, got);

    ck_assert_ptr_null(strpbrk(one_by_one, "23456"));
    ck_assert_msg(strcmp(together, table[_i].hand_offs) == 0,
                  "%s: hand-offs of %s", table[_i].name, together);
    ck_assert_str_eq(got->str, want->str);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("cell_ahead");
    TCase *tcase = tcase_create("cell_ahead");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, test_hand_offs, 0, G_N_ELEMENTS(table));
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
