/* SPDX-License-Identifier: Apache-2.0 */
/* Each row tells a client's pace what happens, and compares its decisions. */
#include <check.h>
#include <glib.h>
#include <stdlib.h>

#include "nodes/client_pace.h"

/* The first patience is 250 ms. Events are a letter and a number:
 *   +  so many ms pass            o  so many requests are open from now on
 *   c  a stream opens after so many ms
 *   a  an answer after so many ms ends a call; A: one that was repeated
 *   r  a refusal names this leader
 *   b  the node is busy, and so many calls wait
 *   s  the patience runs out; S: at a node that seems slow
 *   l  the client leaves          w  calls wait at the node
 *   E  the client has nothing to send
 * These print a decision:
 *   P  the patience in ms         Z  the pause in ms
 *   R  the room for 1000 requests of this size; F: for one request */
static const struct {
    const char *name;
    RetryPolicy policy;
    unsigned timeout_ms;
    const char *events, *want;
} rows[] = {
    {"short links", 0, 9000, "P c2 P a4 P", "250 250 250"},
    {"a short time-out", 0, 300, "P", "150"},
    {"a connection allows three round trips", 0, 9000, "c200 P", "600"},
    {"an answer allows twice its time", 0, 9000, "a400 P", "800"},
    {"the time-out is the limit", 0, 1000, "a900 P +800 a1 P", "1000 800"},
    {"quick answers keep the peak", 0, 9000, "a400 a1 a1 r2 P", "800"},
    {"the peak fades", 0, 9000, "a400 +400 a1 P +400 a1 P", "700 600"},
    {"an idle client remembers", 0, 9000, "a400 +60000 a1 P", "600"},
    {"silence doubles", 0, 3000, "s P s P s P s P", "500 1000 1500 1500"},
    {"a connection does not end that", 0, 9000, "s s c1 P", "1000"},
    {"any answer does", 0, 9000, "r1 s P r1 P", "500 250"},
    {"a slow node doubles beyond answers", 0, 9000, "r1 S r1 P", "500"},
    {"a named leader gets more time slowly", 0, 9000,
     "r1 s r1 s r1 s r1 s r1 P s r1 P s r1 P", "250 312 390"},
    {"a long silence reaches half of the time-out", 0, 400, "s s s s s s s s P",
     "200"},
    {"or all of it on a new stream", 0, 400, "c1 s s s s P s s s s P",
     "200 400"},
    {"or at a named leader", 0, 400, "r1 s s s s s s s s P", "400"},
    {"another leader begins anew", 0, 9000, "r1 s s s r1 P r2 P", "437 250"},
    {"so does an election", 0, 9000, "r0 s s s r0 P", "250"},
    {"so does a repeated call", 0, 9000, "s s s A1 P", "250"},
    {"other calls only take their time off", 0, 9000,
     "s s s a1 P +150 a1 P +200 a1 P", "437 400 350"},
    {"a long silence is soon forgotten", 0, 400,
     "r1 s s s s s s s s s s s s +800 a1 P", "200"},
    {"a busy node gets more time", 0, 9000, "b1 P +8999 a1 P +1 a1 P",
     "1000 1000 250"},
    {"fixed", RETRY_FIXED, 400, "P c300 a300 P S s P b1 P", "250 250 250 250"},
    {"fixed has the same limit", RETRY_FIXED, 100, "P", "100"},
    {"none learns, too", RETRY_NONE, 9000, "a400 P", "800"},

    {"datagrams have no window at first", 0, 1000, "R100", "all"},
    {"a stream's first window", 0, 1000, "c1 R1024 c1 R99999 c1 R1",
     "16 4 all"},
    {"tiny requests count as 16 bytes", 0, 1000, "c1 o100 R1", "924"},
    {"it starts with the first request", 0, 1000, "c1 E R1024", "16"},
    {"open requests fill it", 0, 1000, "c1 o10 R1024 o20 R1024", "6 0"},
    {"it grows quickly", 0, 1000, "c1 R1024 o9 a1 R1024", "16 10"},
    {"it ends when nothing waits", 0, 1000, "c1 F1024 R1024 a1 F1024 R1024",
     "16 16 19 all"},
    {"but not while calls wait", 0, 1000, "c1 R1024 a1 R1024 R1024",
     "16 19 19"},
    {"a refusal keeps what the node took", 0, 1000, "o5 b1 o0 R1 b1 R1", "5 1"},
    {"then eight answers allow one more", 0, 1000,
     "o9 a1 a1 a1 b1 a1 a1 a1 a1 a1 a1 a1 R1 a1 R1", "0 1"},
    {"after a whole window, each does", 0, 1000, "o2 b1 a1 a1 R1 a1 R1", "0 1"},
    {"the next node has served nothing", 0, 1000, "a1 l c1 F1024 R1024",
     "16 16"},
    {"waiting calls have no window", 0, 1000, "w c1 o50 R1024 b1 R1024",
     "all all"},
    {"and always the shortest pause", 0, 1000, "w o1 b9 Z o0 b9 b9 b9 Z",
     "20 20"},
    {"no pause while requests are open", 0, 1000, "o1 b9 Z", "0"},
    {"pauses double, with jitter", 0, 1000, "b9 Z b9 Z b9 Z b9 b9 b9 b9 Z",
     "20 38 79 389"},
    {"a single call pauses less", 0, 1000, "b1 b1 b1 b1 b1 Z", "29"},
    {"an answer shortens the pause", 0, 1000, "b9 b9 b9 a1 b9 Z", "39"},
    {"the next node is asked at once", 0, 1000, "b9 l Z", "0"},
};

typedef struct Client {
    ClientPace pace;
    SimTime now;
    unsigned open;
    Stream dice;
} Client;

/* Returns the decision that @letter asks for, or -1 if it is an event. */
static int64_t
happen(Client *client, char letter, unsigned number)
{
    ClientPace *pace = &client->pace;
    SimTime now = client->now, time = number * SIM_MS;

    switch (letter) {
    case '+':
        client->now += time;
        break;
    case 'o':
        client->open = number;
        break;
    case 'c':
        client_pace_connected(pace, now, time);
        break;
    case 'a':
    case 'A':
        client_pace_answered(pace, now, time);
        client_pace_served(pace, now, client->open, letter == 'A');
        break;
    case 'r':
        client_pace_answered(pace, now, 0);
        client_pace_redirected(pace, now, number);
        break;
    case 'b':
        client_pace_busy(pace, now, client->open, number, &client->dice);
        break;
    case 's':
    case 'S':
        client->now += pace->patience;
        client_pace_silent(pace, client->now, letter == 'S');
        break;
    case 'l':
        client_pace_left(pace);
        break;
    case 'E':
        (void)client_pace_admit(pace, client->open, 0, 0);
        break;
    case 'w':
        pace->waits = true;
        break;
    case 'P':
        return (int64_t)(pace->patience / SIM_MS);
    case 'Z':
        return (int64_t)((MAX(pace->send_at, now) - now) / SIM_MS);
    default:
        ck_assert(letter == 'R' || letter == 'F');
        return client_pace_admit(pace, client->open, letter == 'R' ? 1000 : 1,
                                 number);
    }
    return -1;
}

START_TEST(decisions)
{
    g_auto(GStrv) events = g_strsplit(rows[_i].events, " ", 0);
    g_autoptr(GString) said = g_string_new("");
    Client client = {.now = 100 * SIM_S, .dice = {.key = 7}};

    client_pace_init(&client.pace, rows[_i].policy, 250 * SIM_MS,
                     rows[_i].timeout_ms * SIM_MS);
    for (char **event = events; *event != NULL; event++) {
        int64_t decision =
            happen(&client, **event, (unsigned)strtoul(*event + 1, NULL, 10));

        if (decision >= 1000 && (**event == 'R' || **event == 'F')) {
            g_string_append(said, " all");
        } else if (decision >= 0) {
            g_string_append_printf(said, " %d", (int)decision);
        }
    }
    ck_assert_msg(strcmp(said->str + 1, rows[_i].want) == 0, "%s: %s, not %s",
                  rows[_i].name, said->str + 1, rows[_i].want);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("client_pace");
    TCase *tcase = tcase_create("client_pace");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, decisions, 0, G_N_ELEMENTS(rows));
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
