# SPDX-License-Identifier: Apache-2.0
# cdf-METRIC.svg: the share of seeds with at most this value, with one curve per
# variant and its 95 % band. The words are the number of curves and their names.
scripts = ARG1
picture = ARG2
format = ARG3
about = ARG4
label = ARG5
words = ARG6
curves = int(word(words, 1))
picture_title = label
picture_height = 482 + 22 * curves
load scripts . "/sweep_style.gp"
stats numbers skip 1 using 3 nooutput
least = STATS_min
most = STATS_max

# A curve is wider for each later one that would hide it.
array shapes[curves]
do for [curve = 1:curves] {
    stats numbers skip 1 using (column(1) == curve ? column(3) : NaN) nooutput
    shapes[curve] = sprintf("%g %g %g", STATS_min, STATS_mean, STATS_max)
}
thickness(curve) = 1.8 + 3 * (sum [later = curve + 1:curves] (shapes[later] eq shapes[curve]))

colours = "#0072B2 #D55E00 #009E73 #CC79A7 #E69F00 #56B4E9 #222222"
colour(curve) = word(colours, curve)
set ylabel "share of seeds" textcolor rgb INK offset 1, 0
set yrange [0:1.02]
set xlabel label textcolor rgb INK
set grid x y linecolor rgb "#DDDDDD"
set key at screen 0.5, screen 7.0 / picture_height center bottom vertical \
    maxrows curves + 1 Left reverse samplen 2.5
set bmargin 4.6 + 1.35 * (curves + 1)

# Beyond two decades, a linear axis would hide all but the largest values.
if (least > 0 && most / least > 100) {
    set logscale x
    low = least * 0.9
    high = most * 1.1
    set xrange [low:high]
    load scripts . "/log_tics.gp"
    eval "set xtics " . log_tics
} else {
    margin = (most - least) * 0.03
    margin = margin > 0 ? margin : abs(most) * 0.05 + 0.5
    set xrange [least - margin:most + margin]
}
of(curve, field) = sprintf("(column(1) == %d ? column(%d) : NaN)", curve, field)
BANDS = "NaN notitle"
LINES = "NaN notitle"
do for [curve = 1:curves] {
    BANDS = BANDS . sprintf(", '%s' skip 1 using %s:5:6 with filledcurves fillcolor rgb '%s' fillstyle transparent solid 0.15 noborder notitle", numbers, of(curve, 3), colour(curve))
    LINES = LINES . sprintf(", '%s' skip 1 using %s:4 with steps linewidth %.1f dashtype %d linecolor rgb '%s' title word(words, %d)", numbers, of(curve, 3), thickness(curve), curve > 4 ? 2 : 1, colour(curve), curve + 1)
}
set macros
plot @BANDS, @LINES, keyentry with boxes fillcolor rgb GREY fillstyle solid 0.25 noborder \
    title "shaded: 95 % confidence band; more seeds make it narrower"
unset output
