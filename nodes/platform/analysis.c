/* SPDX-License-Identifier: Apache-2.0 */
/* Uses only operations whose results IEEE 754 fixes, so all nodes agree. */
#include "nodes/platform/analysis.h"

#include <math.h>

#define SAMPLES_MIN 30u
#define NOTICEABLE  5.0  /* percent */
#define SIGNIFICANT 0.75 /* the confidence for p < 0.05 */

typedef Experiments__Report Report;
typedef Experiments__Statistics Statistics;
typedef Experiments__Comparison Comparison;

enum { SERIES, LATENCY, CPU, MEMORY, ERRORS, THROUGHPUT, METRICS };

static char *const names[METRICS] = {"series", "latency_p95", "cpu",
                                     "memory", "error_rate",  "throughput"};

static double
value_of(const Report *report, unsigned metric)
{
    const double values[METRICS] = {report->series,     report->latency_p95,
                                    report->cpu,        report->memory,
                                    report->error_rate, report->throughput};

    return values[metric];
}

void
analysis_check(Call *call, const Report *report)
{
    for (unsigned i = 0; i < METRICS; i++) {
        double value = value_of(report, i);

        REQUIRE(value == 0 || (value >= 1e-15 && value <= 1e15), "invalid",
                "%s is neither 0 nor from 1e-15 to 1e15", names[i]);
    }
    REQUIRE(report->critical_kept <= report->critical, "invalid",
            "critical_kept is more than critical");
}

/* Welford's method. */
void
analysis_add(Call *call, Statistics *statistics, const Report *report)
{
    while (statistics->n_means < METRICS) {
        APPEND(statistics, means, 0);
        APPEND(statistics, squares, 0);
    }
    statistics->count++;
    statistics->critical += report->critical;
    statistics->critical_kept += report->critical_kept;
    for (unsigned i = 0; i < METRICS; i++) {
        double value = value_of(report, i), step = value - statistics->means[i];

        statistics->means[i] += step / (double)statistics->count;
        statistics->squares[i] += step * (value - statistics->means[i]);
    }
}

/* The two-sided quantiles of Student's t come from those of the normal
 * distribution (Abramowitz and Stegun, 26.7.5). From 29 degrees of @freedom on,
 * they are right to three digits. */
static double
confidence_of(double t, double freedom)
{
    static const struct {
        double z, confidence;
    } levels[] = {{3.290527, 0.95}, {2.575829, 0.85}, {1.959964, SIGNIFICANT}};

    for (unsigned i = 0; i < G_N_ELEMENTS(levels); i++) {
        double z = levels[i].z, zz = z * z;

        if (fabs(t) >
            z + z * (zz + 1) / (4 * freedom) +
                z * ((5 * zz + 16) * zz + 3) / (96 * freedom * freedom)) {
            return levels[i].confidence;
        }
    }
    return 0.5;
}

static Comparison *
compare(Call *call, const Statistics *baseline, const Statistics *candidate,
        unsigned metric)
{
    double n = (double)baseline->count, m = (double)candidate->count;
    double a = baseline->squares[metric] / (n - 1) / n;
    double b = candidate->squares[metric] / (m - 1) / m;
    Comparison *out = NEW(Comparison, .metric = names[metric],
                          .baseline = baseline->means[metric],
                          .candidate = candidate->means[metric]);
    double gain = metric == THROUGHPUT ? out->candidate - out->baseline
                                       : out->baseline - out->candidate;

    g_assert(n >= SAMPLES_MIN && m >= SAMPLES_MIN);
    if (gain != 0) {
        out->improvement =
            100 * gain / (out->baseline > 0 ? out->baseline : out->candidate);
    }
    out->confidence = gain != 0 ? 0.95 : 0.5;
    if (a + b > 0) {
        out->t = gain / sqrt(a + b);
        out->confidence = confidence_of(
            out->t, (a + b) * (a + b) / (a * a / (n - 1) + b * b / (m - 1)));
    }
    return out;
}

/* Sets the recommendation, the confidence and the risk. */
static void
recommend(Experiments__Results *results, const Experiments__Criteria *criteria)
{
    double worst = 0, better = 0, worse = 0; /* the last two are confidences */

    for (unsigned i = 0; i < METRICS; i++) {
        const Comparison *one = results->comparisons[i];
        double allowed = i == LATENCY ? criteria->latency_increase : NOTICEABLE;

        if (one->confidence < SIGNIFICANT) {
            continue;
        }
        worst = MIN(worst, one->improvement);
        if (one->improvement < -allowed) {
            worse = MAX(worse, one->confidence);
        } else if (one->improvement > NOTICEABLE) {
            better = MAX(better, one->confidence);
        }
    }
    if (results->critical_coverage < criteria->critical_coverage) {
        worse = 0.95;
    }
    if (results->cardinality_reduction < criteria->cardinality_reduction) {
        better = 0;
    }
    results->risk = worst < -10 ? "high" : worst < -5 ? "medium" : "low";
    results->confidence = worse > 0 ? worse : MAX(better, 0.5);
    results->recommendation = worse > 0 ? EXPERIMENTS__RECOMMENDATION__REJECT
                              : better > 0
                                  ? EXPERIMENTS__RECOMMENDATION__PROMOTE
                                  : EXPERIMENTS__RECOMMENDATION__NEUTRAL;
}

Experiments__Results *
analysis_judge(Call *call, const Statistics *baseline,
               const Statistics *candidate,
               const Experiments__Criteria *criteria)
{
    Experiments__Results *results =
        NEW(Experiments__Results,
            .recommendation = EXPERIMENTS__RECOMMENDATION__CONTINUE);

    if (MIN(baseline->count, candidate->count) < SAMPLES_MIN) {
        return results;
    }
    for (unsigned i = 0; i < METRICS; i++) {
        APPEND(results, comparisons, compare(call, baseline, candidate, i));
    }
    results->cardinality_reduction = results->comparisons[SERIES]->improvement;
    results->cpu_overhead = 0 - results->comparisons[CPU]->improvement;
    results->memory_overhead = 0 - results->comparisons[MEMORY]->improvement;
    results->critical_coverage = candidate->critical == 0
                                     ? 100
                                     : 100 * (double)candidate->critical_kept /
                                           (double)candidate->critical;
    recommend(results, criteria);
    return results;
}
