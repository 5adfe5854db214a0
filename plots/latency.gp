# SPDX-License-Identifier: Apache-2.0
# latency.svg: a point for every client operation, placed at its invocation. Its
# height shows how long it took, its colour how it ended. Lines show quantiles.
picture_title = "Client latency"
picture_height = 475
load scripts . "/style.gp"

set ylabel "latency (ms)" textcolor rgb INK offset 1, 0
set logscale y
set grid y linecolor rgb "#DDDDDD"

# Draw about 20,000 ok operations at most: more cannot be told apart, and the
# picture would open slowly. Others are rarer and mostly stay.
thin_ok = operations > 20000 ? ceil(operations / 20000.0) : 1
thin_bad = operations > 500000 ? ceil(operations / 500000.0) : 1
if (thin_ok > 1) {
    set xlabel sprintf("%s; one ok operation in %d is drawn", time_label, thin_ok)
}
# Many points must be small, so that their density shows.
small = operations > 20000 ? 0.15 : operations > 2000 ? 0.3 : 0.55
ms(invoke, end) = end - invoke < 1000 ? 0.001 : (end - invoke) / 1e6
points(outcome, thin, size, colour, shape) = sprintf("'operations.csv' skip 1 every %d using ($3 == %d ? $1 / 1e9 : NaN):(ms($1, $2)) with points pointtype %d pointsize %g linecolor rgb '%s' notitle", thin, outcome, shape, size, colour)
ENDED = points(1, thin_ok, small, SKY, 7) . ", " . \
    points(3, thin_bad, 0.7, ORANGE, 9) . ", " . \
    points(2, thin_bad, 0.6, RED, 2) . ", " . \
    points(0, 1, 0.7, INK, 4)
KEY = "NaN with points pointtype 7 pointsize 0.7 linecolor rgb SKY title 'ok', " . \
    "NaN with points pointtype 2 pointsize 0.7 linecolor rgb RED title 'failed', " . \
    "NaN with points pointtype 9 pointsize 0.8 linecolor rgb ORANGE title 'no answer', " . \
    "NaN with points pointtype 4 pointsize 0.7 linecolor rgb INK title 'open at the end'"
# An interval without operations interrupts the line.
quantile(text) = strlen(text) > 0 ? text / 1e6 : NaN
QUANTILES = "'metrics.csv' skip 1 using ($1 / 1e9 + interval):(quantile(strcol(5))) with lines linewidth 1.6 linecolor rgb INK title sprintf('p50 over %g s', 10 * interval), " . \
    "'metrics.csv' skip 1 using ($1 / 1e9 + interval):(quantile(strcol(6))) with lines linewidth 1.4 dashtype '-' linecolor rgb GREEN title sprintf('p99 over %g s', 10 * interval)"

low = 0.1
high = 1000.0
if (operations > 0) {
    stats "operations.csv" skip 1 using (ms($1, $2)) nooutput
    low = STATS_min * 0.6
    high = STATS_max * 3 > STATS_min * 2 ? STATS_max * 3 : STATS_min * 2
}
set yrange [low:high]
load scripts . "/log_tics.gp"
set macros
eval "set ytics " . log_tics
if (operations == 0) {
    set label 1 "no client operations" at graph 0.5, 0.5 center textcolor rgb GREY
    if (faults == 0) {
        plot NaN notitle
    } else {
        plot @BANDS, @LANES, NaN notitle
    }
} else {
    if (faults == 0) {
        plot @ENDED, @KEY, @QUANTILES
    } else {
        plot @BANDS, @ENDED, @KEY, @QUANTILES, @LANES
    }
}
unset output
