/* SPDX-License-Identifier: Apache-2.0 */
/* The scripts of the two jobs. Their #SBATCH lines are only defaults: SBATCH_*
 * variables and the user's options override them. */
#include <inttypes.h>

#include "sim/cmd/batch.h"
#include "sim/sweep/database/results.h"
#include "sim/sweep/summary/sweep_junit_csv.h"
#include "sim/sweep/summary/sweep_summary.h"
#include "sim/util/arguments.h"
#include "sim/util/shell_word.h"

#define NO_TASK "no task of the array has run; see the logs of the jobs"

static void define_advice(GString *script, const Batch *batch);
static void end_without_parts(GString *script, const Batch *batch);
static GString *begin(const Batch *batch, const char *name_end);
static void end_head(GString *script, const Batch *batch);
static void assign(GString *script, const char *name, const char *value);

/* A task that is queued again would sweep for the whole time again, and delay
 * the report. After scancel, the shell has to wait until the sweep has written
 * its results, because Slurm kills all processes when the script ends. */
char *
batch_script_array(const Batch *batch)
{
    g_autofree char *words = arguments_text(batch->sweep_words);
    GString *script = begin(batch, "");

    if (batch->timed) {
        g_string_append(script, "#SBATCH --no-requeue\n");
    }
    end_head(script, batch);
    g_string_append_printf(
        script,
        "part=$((SLURM_ARRAY_TASK_ID - %u + 1))\n"
        "trap : TERM\n"
        "\"$seedbed\" sweep --jobs \"$SLURM_CPUS_ON_NODE\" %s \\\n"
        "    --shard \"$part/%u\" --out \"$out/parts/$part\" --resume\n"
        "# The merge has the verdict. This task fails only if it cannot "
        "sweep.\n"
        "status=$?\n"
        "[ $status -le 2 ] || exit $status\n",
        batch->array.first, words, batch->array.count);
    return g_string_free(script, FALSE);
}

/* With --json, the report is only the object, and the rest goes to the log. If
 * the files have changed, the commands that fill gaps would be refused. */
char *
batch_script_merge(const Batch *batch)
{
    g_autofree char *words = arguments_text(batch->merge_words);
    GString *script = begin(batch, "-merge");

    end_head(script, batch);
    define_advice(script, batch);
    g_string_append(script, "report=$out/" SWEEP_OUTPUT_REPORT "\n"
                            "summary=$out/" SWEEP_SUMMARY_FILE "\n"
                            "rm -f \"$summary\"\n");
    end_without_parts(script, batch);
    g_string_append_printf(
        script,
        "\"$seedbed\" merge \"$out\" \"$out\"/parts/* --leave-out %s "
        ">\"$report\"%s\n"
        "status=$?\n"
        "if grep -qs '\"complete\" : false' \"$summary\"; then\n"
        "    advice=$(advise)\n"
        "    case $advice in\n"
        "    *--restart) sed -i '/^ *to run [^ ]*: /d' \"$report\" ;;\n"
        "    esac\n"
        "    printf '%%s\\n' \"$advice\" %s\n"
        "fi\n"
        "cat \"$report\"\n"
        "exit $status\n",
        words, batch->output.json ? "" : " 2>&1",
        batch->output.json ? ">&2" : ">>\"$report\"");
    return g_string_free(script, FALSE);
}

/* Defines the shell function `advise`. It offers --resume only if today's
 * scenario and program fit all parts, because their tasks would fail. */
static void
define_advice(GString *script, const Batch *batch)
{
    g_autofree char *words = arguments_text(batch->sweep_words);

    assign(script, "command", batch->command);
    g_string_append_printf(
        script,
        "advise() {\n"
        "    change=$(for part in \"$out\"/parts/* \"$out\"; do\n"
        "        \"$seedbed\" sweep %s --dry-run --resume --out \"$part\"\n"
        "    done 2>&1 | sed -n 's/^seedbed sweep: \\(.*: found a sweep with "
        ".*\\); use --out.*/\\1/p' |\n"
        "        head -n 1)\n"
        "    if [ -z \"$change\" ]; then\n"
        "        printf '  to continue %%s --resume\\n' \"$command\"\n"
        "    else\n"
        "        printf '  changed     %%s\\n' \"$change\"\n"
        "        printf '  start again %%s --restart\\n' \"$command\"\n"
        "    fi\n"
        "}\n",
        words);
}

/* If no task has begun its sweep, `seedbed merge` has nothing to read. */
static void
end_without_parts(GString *script, const Batch *batch)
{
    g_string_append(
        script,
        "if ! ls \"$out\"/parts/*/" RESULTS_FILE " >/dev/null 2>&1; then\n"
        "    echo '{\"verdict\" : \"unknown\", \"runs_done\" : 0,' \\\n"
        "        '\"merge\" : {\"complete\" : false, \"parts\" : []}}' "
        ">\"$summary\"\n");
    g_string_append(script, batch->output.json
                                ? "    cat \"$summary\" >\"$report\"\n"
                                  "    { echo '" NO_TASK "'; advise; } >&2\n"
                                : "    { echo 'UNKNOWN  " NO_TASK
                                  "'; advise; } "
                                  ">\"$report\"\n");
    if (batch->output.junit != NULL) {
        g_autofree char *text = sweep_export_no_verdict(NO_TASK);

        g_string_append(script, "    cat >");
        shell_word(script, batch->output.junit);
        g_string_append_printf(script, " <<'END'\n%sEND\n", text);
    }
    g_string_append(script, "    cat \"$report\"\n    exit 2\nfi\n");
}

static GString *
begin(const Batch *batch, const char *name_end)
{
    GString *script = g_string_new("#!/bin/sh\n");

    g_string_append_printf(script,
                           "#SBATCH --job-name=%s%s\n"
                           "#SBATCH --nodes=1\n"
                           "#SBATCH --ntasks=1\n"
                           "#SBATCH --open-mode=append\n",
                           batch->name, name_end);
    if (batch->minutes != 0) {
        g_string_append_printf(script, "#SBATCH --time=%" PRIu64 "\n",
                               batch->minutes);
    }
    return script;
}

/* The jobs run this very program, in the folder in which it was called. */
static void
end_head(GString *script, const Batch *batch)
{
    g_autofree char *program = g_file_read_link("/proc/self/exe", NULL);
    g_autofree char *here = g_get_current_dir();
    /* Commands would take a name such as -d for an option. */
    g_autofree char *out =
        g_strconcat(batch->out[0] == '-' ? "./" : "", batch->out, NULL);

    g_string_append(script, "\ncd");
    shell_word(script, here);
    g_string_append(script, " || exit 254\n");
    assign(script, "seedbed", program != NULL ? program : "seedbed");
    assign(script, "out", out);
}

static void
assign(GString *script, const char *name, const char *value)
{
    g_autofree char *quoted = g_shell_quote(value);

    g_string_append_printf(script, "%s=%s\n", name, quoted);
}
