# SPDX-License-Identifier: Apache-2.0
# latency.svg: a point for every client operation, placed at its invocation. Its
# height shows how long it took, its colour how it ended. Lines show quantiles of
# the ok operations that began in each interval (sim/report/plot_latency.h). If
# the clients are in several regions, each region has a colour and a median.
picture_title = "Client latency"
picture_height = 475

lines = "latency.lines.partial"
regions = ""
last = "?"
set datafile separator ","
stats lines using (regions = strcol(1) eq last ? regions : regions . "'" . strcol(1) . "' ", last = strcol(1), window = $5) nooutput
count = words(regions)
region(i) = word(regions, i)
is_in(text, i) = text eq region(i) || (text eq "" && region(i) eq "no region")
# Red and orange are for operations that were not ok.
paint(i) = word("#0072B2 #009E73 #CC79A7 #7570B3 #56B4E9 #A6761D #222222", (i - 1) % 7 + 1)

# The scale is that of the ok operations. Others that have ended extend it
# upwards only if they are many.
ms(invoke, end) = end - invoke < 1000 ? 0.001 : (end - invoke) / 1e6
array least[4]
array most[4]
array seen[4]
do for [i = 1:4] { least[i] = 1e99; most[i] = 0; seen[i] = 0 }
larger(a, b) = a > b ? a : b
tally(i, value) = (least[i] = -larger(-least[i], -value), most[i] = larger(most[i], value), seen[i] = seen[i] + 1)
stats "operations.csv" skip 1 using (tally($3 == 0 ? 1 : $3 == 1 ? 2 : 3, ms($1, $2)), tally(4, ms($1, $2))) nooutput
main = seen[2] > 0 ? 2 : seen[3] > 0 ? 3 : 1
low = least[main] * 0.6
high = 1.7 * larger(most[main], seen[3] > larger(2, operations / 100.0) ? most[3] : 0)
height(value) = value < low * 1.05 ? low * 1.05 : value > high / 1.05 ? high / 1.05 : value

key_rows = (count + 1) / 4
picture_height = picture_height + 18 * key_rows
load scripts . "/run_style.gp"
set bmargin at screen (104.0 + 18 * key_rows) / picture_height
set ylabel "latency (ms)" textcolor rgb INK offset -0.5, 0
set logscale y
set yrange [low:high]
set grid y linecolor rgb "#DDDDDD"
load scripts . "/log_tics.gp"
eval "set ytics " . log_tics

# Draw about 20,000 ok operations at most: more cannot be told apart, and the
# picture would open slowly. Others are rarer and mostly stay.
thin_ok = operations > 20000 ? ceil(operations / 20000.0) : 1
thin_bad = operations > 500000 ? ceil(operations / 500000.0) : 1
set xlabel time_label . " at which the operation began" . \
    (thin_ok > 1 ? sprintf("; one ok operation in %d is drawn", thin_ok) : "") . \
    (least[4] < low || most[4] > high ? "; marks at the edge are off the scale" : "")
# Many points must be small, so that their density shows.
small = operations > 20000 ? 0.15 : operations > 2000 ? 0.3 : 0.55
points(which, thin, style) = sprintf("'operations.csv' skip 1 every %d using (%s ? $1 / 1e9 : NaN):(height(ms($1, $2))) with points %s notitle, ", thin, which, style)
line(field, style) = sprintf("lines using (strcol(1) eq region(i) ? $2 : NaN):%d with lines %s", field, style)
OTHERS = points("$3 == 3", thin_bad, "pointtype 9 pointsize 0.7 linecolor rgb ORANGE") . \
    points("$3 == 2", thin_bad, "pointtype 2 pointsize 0.6 linecolor rgb RED") . \
    points("$3 == 0", 1, "pointtype 4 pointsize 0.7 linecolor rgb INK") . \
    "NaN with points pointtype 7 pointsize 0.7 linecolor rgb (count > 1 ? GREY : SKY) title 'ok', " . \
    "NaN with points pointtype 2 pointsize 0.7 linecolor rgb RED title 'failed', " . \
    "NaN with points pointtype 9 pointsize 0.8 linecolor rgb ORANGE title 'no answer', " . \
    "NaN with points pointtype 4 pointsize 0.7 linecolor rgb INK title 'open at the end', "
i = 1
ALL = points("$3 == 1", thin_ok, "pointtype 7 pointsize small linecolor rgb SKY") . OTHERS . \
    line(3, "linewidth 1.6 linecolor rgb INK title sprintf('p50 of ok per %g s', window), ") . \
    line(4, "linewidth 1.4 dashtype '-' linecolor rgb GREEN title 'p99 of ok'")
EACH = "for [i = 1:count] " . points("$3 == 1 && is_in(strcol(6), i)", thin_ok, \
    "pointtype 7 pointsize small linecolor rgb '#90' . paint(i)[2:7]") . OTHERS . "for [i = 1:count] " . \
    line(3, "linewidth 1.8 dashtype dashes(i) linecolor rgb paint(i) title 'p50, ' . region(i)")

eval "plot " . SHADE . ", " . (count > 1 ? EACH : ALL)
unset multiplot
unset output
