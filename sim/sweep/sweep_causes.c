/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the cause of each kind of stall once, in its fastest run. The other
 * runs of the kind get that cause too, unless their plans lack a fault that it
 * names. Those are another kind, which is tested next. */
#include <inttypes.h>

#include "sim/sweep/database/results_private.h"
#include "sim/sweep/sweep_private.h"

bool
sweep_causes_ask(Sweep *sweep, GHashTable *tested)
{
    GError *error = NULL;
    g_autoptr(GArray) groups = results_groups(sweep->folder.results, &error);
    bool found = false;

    if (groups == NULL) {
        sweep_fail(sweep, RUN_INTERNAL, error);
        return false;
    }
    for (unsigned i = 0; i < MIN(groups->len, SWEEP_CAPSULES_MAX); i++) {
        const ResultsGroup *group = &g_array_index(groups, ResultsGroup, i);
        SweepKind kind = {.unit = {group->fastest_variant, group->fastest_seed},
                          .tests = true};

        if (signature_may_get_cause(group->signature) &&
            g_hash_table_add(tested,
                             g_strdup_printf("%u %" PRIu64, kind.unit.variant,
                                             kind.unit.seed))) {
            kind.signature = g_strdup(group->signature);
            g_array_append_val(sweep->capsules, kind);
            found = true;
        }
    }
    return found;
}

/* Gives the kind of @tested to the runs of the kind @plain whose plans have the
 * @kinds of faults. */
static bool
rename_runs(Sweep *sweep, const char *plain, const ResultsRow *tested,
            uint64_t kinds, GError **error)
{
    Results *results = sweep->folder.results;
    g_autoptr(GArray) units = g_array_new(FALSE, FALSE, sizeof(SweepUnit));
    sqlite3_stmt *rows = results_prepare(
        results, "SELECT variant, seed FROM runs WHERE signature = ?", error);
    bool good;

    if (rows != NULL) {
        sqlite3_bind_text(rows, 1, plain, -1, SQLITE_STATIC);
    }
    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        SweepUnit unit = {(unsigned)sqlite3_column_int(rows, 0),
                          (uint64_t)sqlite3_column_int64(rows, 1)};

        if (kinds == 0 ||
            (sweep_job_fault_kinds(&sweep->work, &unit) & kinds) == kinds) {
            g_array_append_val(units, unit);
        }
    }
    good = results_end(results, rows, error);
    for (unsigned i = 0; good && i < units->len; i++) {
        SweepUnit unit = g_array_index(units, SweepUnit, i);

        good = results_run(
            results, error,
            "UPDATE runs SET signature = %Q WHERE variant = %u AND seed = %lld",
            tested->signature, unit.variant, (long long)unit.seed);
    }
    return good;
}

void
sweep_causes_take(Sweep *sweep, const SweepJob *job, const SweepReply *reply)
{
    Results *results = sweep->folder.results;
    const ResultsRow *row = &reply->row;
    GError *error = NULL;
    uint64_t kinds;

    g_assert(job->count == 1 && job->signature != NULL);
    if (reply->status != RUN_VIOLATED ||
        !signature_covers(job->signature, row->signature)) {
        return;
    }
    /* A fault that a program orders is in no plan. */
    kinds = row->stall.needed_kinds &
            sweep_job_fault_kinds(&sweep->work, job->units);
    if (!results_begin(results, &error) ||
        !results_add_explanation(results, row, &error) ||
        !rename_runs(sweep, job->signature, row, kinds, &error) ||
        !results_commit(results, &error)) {
        results_rollback(results);
        sweep_fail(sweep, RUN_INTERNAL, error);
    }
}
