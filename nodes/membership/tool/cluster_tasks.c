/* SPDX-License-Identifier: Apache-2.0 */
/* Lists, shows and cancels tasks. */
#include <inttypes.h>
#include <stdio.h>

#include "nodes/membership/tool/task_text.h"
#include "nodes/membership/tool/cluster_tool.h"

#define MADE_SHOWN 10u

/* Replaces @page by the next one, or by the first if it is NULL. Returns false
 * on a failure. */
static bool
turn_page(const Steward *steward, TaskListing **page, KvAnswer *answer)
{
    TaskRequest request = task_wire_ask(TASK_LIST, 0);
    TaskListing *last = *page;

    if (last != NULL) {
        request.task =
            last->n_tasks > 0 ? last->tasks[last->n_tasks - 1]->id : UINT64_MAX;
    }
    request.states = steward->states;
    service_message_free(last);
    *page = task_wire_listing(steward_ask_scheduler(steward, request, answer));
    return answer->outcome == KV_OK && *page != NULL;
}

/* Appends the last tasks that @cron has made. Returns false on a failure. */
static bool
add_made(const Steward *steward, GString *out, uint64_t cron, KvAnswer *answer)
{
    g_autoptr(TaskListing) page = NULL;
    uint64_t made[MADE_SHOWN], count = 0;

    do {
        if (!turn_page(steward, &page, answer)) {
            return false;
        }
        for (size_t i = 0; i < page->n_tasks; i++) {
            if (page->tasks[i]->recurring == cron) {
                made[count++ % MADE_SHOWN] = page->tasks[i]->id;
            }
        }
    } while (page->more);
    g_string_append(out,
                    steward->json ? ",\"last_made\":[" : "  last_made      ");
    for (uint64_t i = count - MIN(count, MADE_SHOWN); i < count; i++) {
        g_string_append_printf(out, "%" PRIu64 "%s", made[i % MADE_SHOWN],
                               i + 1 < count ? "," : "");
    }
    g_string_append(out, steward->json ? "]"
                         : count > 0   ? "\n"
                                       : "none that the cluster remembers\n");
    return true;
}

static int
show(const Steward *steward, uint64_t id)
{
    KvAnswer answer;
    g_autoptr(TaskListing) listing = steward_get(steward, id, false, &answer);
    g_autoptr(GString) out = g_string_new(NULL);

    if (listing == NULL) {
        return steward_fail(steward, id, &answer);
    }
    dossier_details(out, listing->tasks[0], steward->json);
    if (listing->tasks[0]->spec->cron[0] != '\0' &&
        !add_made(steward, out, id, &answer)) {
        return steward_fail(steward, id, &answer);
    }
    printf(steward->json ? "{\"outcome\":\"ok\",%s}\n" : "%s", out->str);
    return STEWARD_OK;
}

static void
add_page(GString *out, const TaskListing *page, bool json)
{
    SimTime now = (SimTime)g_get_real_time() * SIM_US;

    for (size_t i = 0; i < page->n_tasks; i++) {
        if (json) {
            g_string_append(out, out->len > 0 ? ",{" : "{");
            dossier_details(out, page->tasks[i], true);
            g_string_append_c(out, '}');
        } else {
            dossier_row(out, page->tasks[i], now);
        }
    }
}

/* Prints nothing before the last page, so that a list is whole or absent. */
static int
list(const Steward *steward)
{
    g_autoptr(GString) out = g_string_new(NULL);
    g_autoptr(TaskListing) page = NULL;
    KvAnswer answer;

    do {
        if (!turn_page(steward, &page, &answer)) {
            return steward_fail(steward, 0, &answer);
        }
        add_page(out, page, steward->json);
    } while (page->more);
    if (steward->json) {
        printf("{\"outcome\":\"ok\",\"index\":%" PRIu64 ",\"counts\":{",
               answer.index);
        for (unsigned i = 0; i < TASK_STATES; i++) {
            printf("%s\"%s\":%" PRIu64, i > 0 ? "," : "", task_wire_states[i],
                   page->head->counts[i]);
        }
    }
    fputs(steward->json ? "},\"tasks\":[" : DOSSIER_HEADING, stdout);
    fputs(out->str, stdout);
    fputs(steward->json ? "]}\n" : "", stdout);
    return STEWARD_OK;
}

int
steward_tasks(const Steward *steward)
{
    return steward->numbers->len > 0
               ? show(steward, g_array_index(steward->numbers, uint64_t, 0))
               : list(steward);
}

int
steward_cancel(const Steward *steward)
{
    int code = STEWARD_OK;

    for (unsigned i = 0; i < steward->numbers->len; i++) {
        uint64_t id = g_array_index(steward->numbers, uint64_t, i);
        KvAnswer answer = {.outcome = KV_UNAVAILABLE,
                           .why = "not tried after the last failure"};

        if (code > STEWARD_REFUSED) {
            steward_fail(steward, id, &answer);
            continue;
        }
        steward_ask_scheduler(steward, task_wire_ask(TASK_CANCEL, id), &answer);
        if (answer.outcome != KV_OK) {
            code = steward_fail(steward, id, &answer);
        } else if (steward->json) {
            printf("{\"outcome\":\"ok\",\"task\":%" PRIu64 ",\"index\":%" PRIu64
                   "}\n",
                   id, answer.index);
        }
    }
    return code;
}
