/* SPDX-License-Identifier: Apache-2.0 */
/* Draws with HTML and findings.css, because text in SVG does not wrap. */
#include <string.h>

#include "sim/seedbed_test/findings/page/sequence.h"
#include "sim/util/html.h"

static const char *const marks[SEQUENCE_MARKS] = {
    "equal", "more",    "routine",   "moved", "missing", "repeated",
    "new",   "refused", "different", "held",  "restart", "fault"};

/* With @back, the arrow leads from the service to the caller. */
static void
put_arrow(GString *out, const SequenceStep *step, JsonNode *other, bool back,
          const char *loss)
{
    bool answer = back && step->answers;
    const char *title = answer ? "answer" : "name";
    const char *content = answer ? "answer_content" : "content";
    const char *text = json_read_text(step->exchange, content);

    html_markup(out,
                "<div class=\"arrow%s%s%s\" style=\"--a:%u;--b:%u\"><p "
                "tabindex=\"-1\">",
                answer ? " answer" : "",
                back == (step->caller < step->service) ? " left" : "",
                loss != NULL ? " lost" : "", MIN(step->caller, step->service),
                MAX(step->caller, step->service));
    if (step->held && step->answers &&
        back != (bool)json_read_number(step->exchange, "fault_before") &&
        step->at_ns != INT64_MAX) {
        g_string_append(out, "<b>Released:</b> ");
    }
    if (loss != NULL || (answer && step->outer)) {
        html_markup(out, "<b>%s</b> ", loss ?: "The test gets");
    }
    /* Most contents begin with their title, and add the values. */
    if (strncmp(text, json_read_text(step->exchange, title), 3) != 0) {
        sequence_words(out, step->exchange, other, title);
    }
    sequence_words(out, step->exchange, other, content);
    g_string_append(out, "</p>");
    if (!back && json_read_number(step->exchange, "once") != 0) {
        html_markup(out, "<p>idempotency key with hash %06x</p>",
                    (unsigned)json_read_number(step->exchange, "once") >> 8);
    }
    g_string_append(out, "</div>");
}

static void
put_step(GString *out, const SequenceStep *step, JsonNode *other)
{
    bool struck = !step->held && step->twin == 0 &&
                  !sequence_is(step->exchange, "fault", "");
    bool lost = struck && json_read_number(step->exchange, "fault_before");
    bool pushed = sequence_is(step->exchange, "end", "pushed");

    if (step->event != NULL) {
        html_markup(out, "<p class=\"event\"><b>%s</b> %s</p>", step->subject,
                    step->event);
    }
    if (step->asks) {
        put_arrow(out, step, other, pushed,
                  lost               ? "Request lost:"
                  : struck && pushed ? "Message lost:"
                  : sequence_is(step->exchange, "end", "refused") ? "Refused:"
                                                                  : NULL);
    }
    if (step->answers && !lost) {
        put_arrow(out, step, other, true,
                  sequence_is(step->exchange, "fault", "kill")
                      ? "Caller killed after the service acted:"
                  : struck ? "Answer lost after the service acted:"
                  : sequence_is(step->exchange, "end", "broken")
                      ? "No answer: the connection ends"
                  : sequence_is(step->exchange, "end", "waits") ? "No answer"
                                                                : NULL);
    } else if (step->answers) {
        html_markup(out, "<p class=\"note\">%s gets %s</p>",
                    json_read_text(step->exchange, "caller"),
                    sequence_is(step->exchange, "fault", "request-503")
                        ? "an error status"
                        : "no answer");
    }
}

static void
put_side(GString *out, const SequenceStep *step, JsonNode *other)
{
    html_markup(out, "<div class=\"twin%u%s\">", step ? step->twin : 0,
                step && step->races ? " races" : "");
    if (step != NULL) {
        put_step(out, step, other);
    }
    g_string_append(out, "</div>");
}

static void
put_row(GString *out, const SequenceRow *row)
{
    bool compare = row->mark == SEQUENCE_DIFFERENT;

    g_assert(compare ? row->with && row->without : row->with || row->without);
    html_markup(out, "<div class=\"pair is-%s%s\">", marks[row->mark],
                (row->with ?: row->without)->outer ? " outer" : "");
    put_side(out, row->without, compare ? row->with->exchange : NULL);
    html_markup(out, "<i>%s %.0u</i>",
                row->mark > SEQUENCE_ROUTINE ? marks[row->mark] : "",
                row->fault);
    put_side(out, row->with, compare ? row->without->exchange : NULL);
    g_string_append(out, "</div>\n");
}

static void
put_fold(GString *out, const SequenceRow *rows, unsigned count, unsigned most)
{
    unsigned counts[SEQUENCE_MARKS] = {0};
    const char *comma = "";

    for (unsigned i = 0; i < count; i++) {
        counts[rows[i].mark]++;
    }
    html_markup(out, "<details><summary class=\"%s\">",
                counts[SEQUENCE_ROUTINE] + counts[SEQUENCE_MORE] == count
                    ? "routine"
                    : "");
    for (unsigned mark = SEQUENCE_MARKS; mark-- > 0;) {
        if (counts[mark] > 0) {
            html_markup(out,
                        mark >= SEQUENCE_MISSING ? "%s<b>%u %s</b>" : "%s%u %s",
                        comma, counts[mark], marks[mark]);
            comma = ", ";
        }
    }
    g_string_append(out, "</summary>");
    for (unsigned i = 0; i < MIN(count, most); i++) {
        put_row(out, &rows[i]);
    }
    if (count > most) {
        html_markup(out,
                    "<p class=\"note\">For %u more, run <code>seedbed "
                    "report</code> on the finding's folder.</p>",
                    count - most);
    }
    g_string_append(out, "</details>\n");
}

void
sequence_draw(GString *out, JsonNode *finding, unsigned folded_max)
{
    Sequence all;
    const SequenceRow *rows;

    sequence_init(&all, finding);
    rows = (const void *)all.rows->data;
    html_markup(
        out,
        "<div class=\"sequence\" style=\"--n:%u\"%s><div class=\"pair hosts\">",
        all.hosts->len, all.rows->len == 0 ? " hidden" : "");
    for (int with = 0; with < 2; with++) {
        html_markup(out, with ? "<i></i><div><h3>%s</h3>" : "<div><h3>%s</h3>",
                    sequence_caption(finding, with));
        for (unsigned i = 0; i < all.hosts->len; i++) {
            html_markup(out, "<span>%s</span>", (char *)all.hosts->pdata[i]);
        }
        g_string_append(out, "</div>");
    }
    g_string_append(out, "</div>\n");
    for (unsigned i = 0, end; i < all.rows->len; i = end) {
        for (end = i + 1;
             end < all.rows->len && !rows[i].shown && !rows[end].shown; end++) {
        }
        if (rows[i].shown ||
            (end == i + 1 && rows[i].mark != SEQUENCE_ROUTINE &&
             rows[i].mark != SEQUENCE_MORE)) {
            put_row(out, &rows[i]);
        } else {
            put_fold(out, &rows[i], end - i,
                     (end - i) * folded_max / all.rows->len + 1);
        }
    }
    g_string_append(out, "</div>\n");
    sequence_clear(&all);
}
