# SPDX-License-Identifier: Apache-2.0
# line-METRIC.svg: a metric against the first varied key, with a line and its 95 %
# band for each value of the second, and a panel for each value of the others. The
# extra words are the ends of the scale, what a point is, the title of the first
# key, a caution or "", "bands" or "plain", the axes that have numbers, and
# "log", "linear" or "steps". Values without digits, such as policies, get bars.
scripts = ARG1
picture = ARG2
format = ARG3
about = ARG4
label = ARG5
given = ARG6
caption = ARG7
load scripts . "/sweep_words.gp"
low = number_of(extra(1))
high = number_of(extra(2))
bands = extra(6) eq "bands"
logarithmic = extra(8) eq "log"
along(place) = logarithmic ? log(place) : place
bounded(text) = text ne "" && strstrt(text, "inf") == 0

# Long times are shown in hours or days.
unit = label[strlen(label) - 3:*] ne " (s)" || high - low < 14400 ? 1 : high - low < 345600 ? 3600 : 86400
if (unit > 1) { picture_title = label = label[1:strlen(label) - 2] . (unit == 3600 ? "h)" : "d)") }

longest = 0
digits = 0
partial = 0
empty = 0
unbounded = 0
beyond = 0
endless = 0
cut = 0
equal = 0
stats numbers skip 1 using (longest = larger(longest, strlen(tic("x", 2, 3))), \
    digits = digits + (sum [digit = 0:9] strstrt(tic("x", 2, 3), sprintf("%d", digit))), \
    partial = partial || ($5 > 0 && $9 > 0), empty = empty || $5 == 0, endless = endless || never(6), \
    cut = cut || at_least(12), equal = equal || alike(6), \
    unbounded = unbounded || (bounded(strcol(6)) && strcol(8) eq "inf"), \
    beyond = beyond || (bounded(strcol(6)) && (number_of(strcol(6)) > high || number_of(strcol(6)) < low)), along($2)) nooutput
first = STATS_min
last = STATS_max
x(place) = last > first ? (along(place) - first) / (last - first) : 0.5
# The least distance between two values, as a share of the axis.
closest = 1.0
before = 2.0
stats numbers skip 1 using (now = x($2), closest = now > before && now - before < closest ? now - before : closest, before = now) nooutput

bars = extra(8) eq "steps" && digits == 0 && last > first
room = 3
plot_height = panels == 1 ? 340 : panels <= 3 ? 300 : 200
left = larger(78, 46 + 7 * strlen(sprintf("%d", high < 2e9 ? high / unit : 2e9)))
right = 20
margin = larger(0.05, closest / 2)
slanted = longest * 6.6 + 6 > closest / (1 + 2 * margin) * (822 / across_in(room) - 22)
tics_height = slanted ? 26 + 4.8 * longest : 30
x_title = extra(4) . (logarithmic ? ", logarithmic" : extra(8) eq "steps" && last > first && !bars ? ", not to scale" : "")
y_title = label
subtitle = extra(3) . " for each point"
notes = (bands ? "'" . (bars ? "Vertical line" : "Shaded") . ": the 95 % confidence interval.'" : "") . \
    (cut ? " 'Arrow: " . AT_LEAST . "'" : "") . \
    (equal ? " '" . ALIKE . "'" : "") . \
    (extra(5) ne "" ? " '" . extra(5) . "'" : "") . \
    (bands && unbounded ? " 'A band that reaches the edge of the scale has no bound there.'" : "") . \
    (partial ? " 'Hollow point: some runs are left out, because they have no value or a failure stopped them.'" : "") . \
    (empty ? " 'Missing point: no run has a value.'" : "") . \
    (beyond ? " 'Triangle: the value is off the scale.'" : "")
load scripts . "/panels.gp"
set xrange [-margin:1 + margin]
# "never" has a row of its own above the scale.
pixel = (high - low) / (plot_height - 40.0)
never_at = high + 26 * pixel
set yrange [low - (high - low) * 0.02:endless ? never_at + 11 * pixel : cut ? high + 17 * pixel : high + (high - low) * 0.02]
step = unit * round_step((high - low) / unit / 8)
set ytics ceil(low / step) * step, step, high + step / 1000
cross_gap = 0.8 * closest / (1 + 2 * margin) * plot_width / lines
cross_gap = (cross_gap > 10 ? 10 : cross_gap) * (1 + 2 * margin) / plot_width
# The distance between the lines, or the width of a bar.
shift = bars ? 0.7 * closest / lines : (lines > 7 ? 1.5 : 3) / plot_width
cross_gap = bars ? shift : cross_gap
set grid x y linetype 1 linewidth 0.6 linecolor rgb "#E6E6E6"
if (slanted) { set xtics right rotate by 45 }

within(value) = value < low ? low : value > high ? high : value
here(line) = column(1) == line && column(10) == panel && bounded(strcol(6))
# Lines are shifted by a few pixels, so that none hides another.
at(line) = here(line) ? x(column(2)) + (line - (lines + 1) / 2.0) * shift : NaN
edge(field, otherwise) = bounded(strcol(field)) ? within(number_of(strcol(field))) : otherwise
y(field) = edge(field, low)
open_end = cut ? high + 17 * pixel : high
band(field, otherwise) = alike(6) ? y(6) : edge(field, otherwise)
off(field) = bounded(strcol(field)) && y(field) != number_of(strcol(field))
# A point without marks gets an empty label: gnuplot 5.4 may crash if all labels are at NaN.
do for [panel = 1:shown] {
    eval PANEL
    set format y first_in_row ? "%.10g" : ""
    do for [i = ceil(low / step):(unit > 1 ? floor(high / step + 0.001) : ceil(low / step) - 1)] {
        set ytics add ((first_in_row ? sprintf("%g", i * step / unit) : "") i * step)
    }
    if (endless) {
        set ytics add ((first_in_row ? "never" : "") never_at)
        set object 1 rectangle from graph 0, first never_at - 11 * pixel to graph 1, graph 1 \
            behind fillcolor rgb "#F2F2F2" fillstyle solid noborder
    }
    plot numbers skip 1 using (x($2)):(low - high):xticlabels(tic("x", 2, 3)) with dots, \
        for [line = 1:lines] numbers skip 1 using (bars ? at(line) : NaN):((low + y(6)) / 2):(0.45 * shift):((y(6) - low) / 2) \
            with boxxyerror fillcolor rgb colour(line) fillstyle transparent solid 0.55 noborder, \
        for [line = 1:lines] numbers skip 1 using (bands && !bars ? at(line) : NaN):(band(7, low)):(band(8, open_end)) with filledcurves \
            fillcolor rgb colour(line) fillstyle transparent solid faint noborder, \
        for [line = 1:lines] numbers skip 1 using (bands ? at(line) : NaN):(band(7, low)):(0):(band(8, open_end) - band(7, low)) \
            with vectors nohead linewidth 0.8 linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using (bars ? NaN : at(line)):(y(6)) with linespoints pointtype 7 pointsize 0.8 * mark \
            linewidth 1.8 dashtype dashes(line) linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using (bars ? at(line) : NaN):(y(6)) with points pointtype 7 pointsize 0.8 * mark \
            linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using (at_least(12) ? at(line) : NaN):(y(6)):(0):(15 * pixel) \
            with vectors head filled size screen 0.009, 30 fixed linewidth 1.8 linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using (off(6) ? at(line) : NaN):(y(6)) with points pointtype 9 \
            pointsize 1.8 * mark linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using ($1 == line && $10 == panel && never(6) ? \
            x($2) + (line - (lines + 1) / 2.0) * cross_gap : NaN):(never_at) with points pointtype 2 pointsize 1.1 * mark \
            linewidth 2 linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using ($9 > 0 ? at(line) : NaN):(y(6)) with points pointtype 7 \
            pointsize 0.5 * mark linecolor rgb "#FFFFFF", \
        for [line = 1:lines] numbers skip 1 using (here(line) && marks($0) ne "" ? at(line) : NaN):(y(6)) with points \
            pointtype 6 pointsize 1.8 * mark linewidth 1.5 linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using (x($2)): \
            (y(6) + (y(6) > high - 45 * pixel ? -1 : 1) * (lines > 3 ? 15 : 13 * line + 2) * pixel):(here(line) ? marks($0) : "") \
            with labels right offset -0.4, 0 font font_of(12) textcolor rgb colour(line)
}
unset multiplot
unset output
