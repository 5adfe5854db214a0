/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the files that need the whole run, such as charts and story.txt, and
 * closes the files that the observers wrote during the run. */
#include "sim/run/run_observer_private.h"

#include "sim/linearizability/linear_draw.h"
#include "sim/linearizability/linear_text.h"
#include "sim/trace/fault_names.h"

static void name_groups(Charts *charts, const Scenario *scenario);
static bool write_why(const RunObserver *observer, GError **error);

bool
run_final_files_write(RunObserver *observer, RunResult *result, GError **error)
{
    g_autoptr(Charts) charts = checks_draw(
        observer->checks, MIN(observer->now, observer->options->stop_at));
    bool good = true;

    name_groups(charts, observer->scenario);
    if (observer->plugin != NULL) {
        observer->plugin->explain(observer, result);
    }
    if (observer->folder != NULL) {
        g_autofree char *path = path_of(observer, "digest.ckpt");

        good = digest_checkpoints_save(&observer->digest, path, error) &&
               charts_save(charts, observer->folder, error) &&
               checks_save(observer->checks, observer->folder, error);
        result->chart_rows = charts->rows->len;
        if (result->chart_rows > 0) {
            g_strlcpy(result->chart, charts_row(charts, 0)->meaning,
                      sizeof(result->chart));
        }
    }
    if (observer->history != NULL) {
        good =
            run_history_close(observer->history, good ? error : NULL) && good;
    }
    if (good && observer->history != NULL && observer->folder != NULL) {
        g_autofree char *from = path_of(observer, history_name(observer));
        g_autofree char *to = path_of(observer, "history.jsonl");

        (void)rename(from, to); /* if this fails, the first history stays */
    }
    if (observer->linear != NULL && observer->folder != NULL) {
        good = write_why(observer, good ? error : NULL) && good;
    }
    linear_free(observer->linear);
    good = run_clocks_close(observer->clocks, good ? error : NULL) && good;
    good = run_output_close(observer->output, good ? error : NULL) && good;
    good = run_messages_close(observer->messages, observer->folder,
                              good ? error : NULL) &&
           good;
    if (observer->plugin != NULL) {
        good = observer->plugin->close(observer, result,
                                       good ? observer->folder : NULL, error) &&
               good;
    }
    if (observer->files != NULL) {
        good = run_files_finish(observer->files, result, charts,
                                good ? error : NULL) &&
               good;
    }
    return good;
}

/* Adds the names of groups to headings, lanes and the bars of faults. */
static void
name_groups(Charts *charts, const Scenario *scenario)
{
    TraceGroups groups = {scenario->hosts, scenario->host_group_count};

    for (unsigned i = 0; i < charts->rows->len; i++) {
        ChartRow *row = &g_array_index(charts->rows, ChartRow, i);

        if (row->look == CHART_GROUP || row->look == CHART_OFF) {
            g_autofree char *named = fault_names_add(groups, row->text);

            row->text = g_string_chunk_insert(charts->texts, named);
        } else if (row->look == CHART_LANE) {
            /* Hosts are expected after the first word. */
            g_autofree char *text = g_strconcat(" ", row->text, NULL);
            g_autofree char *named = fault_names_add(groups, text);

            row->text = g_string_chunk_insert(charts->texts, named + 1);
        }
    }
}

bool
run_final_files_story(const RunObserver *observer, RunResult *result,
                      GError **error)
{
    g_autoptr(GString) all = g_string_new(NULL);

    if (result->violation_count > 0) {
        story_centre(observer->story, result->violations[0].since,
                     result->violations[0].onset);
    }
    story_finish(observer->story, result->story,
                 observer->folder != NULL ? all : NULL);
    if (observer->folder != NULL) {
        g_autofree char *path = path_of(observer, "story.txt");

        return g_file_set_contents(path, all->str, (gssize)all->len, error);
    }
    return true;
}

/* Writes the operations that contradict each other, as text and as a
 * picture. */
static bool
write_why(const RunObserver *observer, GError **error)
{
    g_autofree char *text_path = path_of(observer, "linearizability.txt");
    g_autofree char *picture_path = path_of(observer, "linearizability.svg");
    g_autofree char *picture = linear_draw_first(observer->linear);
    GString *text;
    bool good;

    if (picture == NULL) {
        return true;
    }
    text = g_string_new(NULL);
    linear_text_print_all(text, observer->linear, "history.jsonl");
    good =
        g_file_set_contents(text_path, text->str, (gssize)text->len, error) &&
        g_file_set_contents(picture_path, picture, -1, error);
    g_string_free(text, TRUE);
    return good;
}
