# SPDX-License-Identifier: Apache-2.0
# cdf-METRIC.svg: the share of seeds with at most this value, with one curve per
# variant and its 95 % band. The extra word is "bands" or "plain".
scripts = ARG1
picture = ARG2
format = ARG3
about = ARG4
label = ARG5
given = ARG6
caption = ARG7
load scripts . "/sweep_words.gp"
bands = extra(1) eq "bands"
cut = 0
stats numbers skip 1 using (cut = cut || at_least(9), $3) nooutput
least = STATS_min
most = STATS_max

room = 3
plot_height = panels == 1 ? 350 : panels <= 3 ? 280 : 180
left = 72
right = 26
tics_height = 30
# Beyond a decade, a linear axis would squeeze the smaller values together.
logarithmic = least > 0 && most / least > 10
x_title = label . (logarithmic ? ", logarithmic" : "")
y_title = "share of seeds with at most this value"
notes = (bands ? "'Shaded: 95 % confidence band; more seeds make it narrower.'" : \
    "'Too few runs for a confidence band; it takes 6.'") . \
    (cut ? " 'Arrow: at least this value. The true curve lies further to the right.'" : "")
load scripts . "/panels.gp"
set yrange [0:1.02]
set grid x y linetype 1 linewidth 0.6 linecolor rgb "#E6E6E6"

if (logarithmic) {
    set logscale x
    low = least * 0.9
    high = most * 1.1
    set xrange [low:high]
    narrow = across > 1
    load scripts . "/log_tics.gp"
    eval "set xtics " . log_tics
} else {
    margin = (most - least) * 0.03
    margin = margin > 0 ? margin : abs(most) * 0.05 + 0.5
    set xrange [least - margin:most + margin]
    if (across > 1) { set xtics round_step((most - least + margin) / 5) }
}
x(curve) = column(1) == curve && column(7) == panel ? column(3) : NaN

# A curve is wider for each later one that would hide it.
array sums[lines * shown]
do for [i = 1:lines * shown] { sums[i] = 0 }
slot(curve, panel) = int((panel - 1) * lines + curve)
stats [*:*][*:*] numbers skip 1 using ($1 <= lines && $7 <= shown ? (sums[slot($1, $7)] = sums[slot($1, $7)] + $3 + 1) : 0) nooutput
thickness(curve) = 1.8 + 3 * (sum [later = curve + 1:lines] (sums[slot(later, panel)] == sums[slot(curve, panel)]))

do for [panel = 1:shown] {
    eval PANEL
    set format y first_in_row ? "%g" : ""
    plot for [curve = 1:lines] numbers skip 1 using (x(curve)):(column(bands ? 5 : 4)):(column(bands ? 6 : 4)) with filledcurves \
            fillcolor rgb colour(curve) fillstyle transparent solid faint noborder, \
        for [curve = 1:lines] numbers skip 1 using (x(curve)):4 with steps \
            linewidth thickness(curve) dashtype dashes(curve) linecolor rgb colour(curve), \
        for [curve = 1:lines] numbers skip 1 using (at_least(9) ? x(curve) : NaN):4:("→") with labels left \
            offset -0.2, 0 textcolor rgb colour(curve), \
        -1
}
unset multiplot
unset output
