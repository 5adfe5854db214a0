# SPDX-License-Identifier: Apache-2.0
# line-METRIC.svg: a metric against the first varied key, with a line for each value
# of the second, and a panel for each value of the others. The last word is "line" or
# "categories". Categories get bars, or dots if the axis does not begin at 0.
scripts = ARG1; picture = ARG2; format = ARG3; given = ARG6; caption = ARG7; added = ARG8; titles = ARG9
load scripts . "/sweep_words.gp"
axis = more(1)
bands = extra(6) eq "bands"
joined = last_word eq "line"
bars = !joined && low_of(axis) == 0
key_style = joined ? "points" : bars ? "bars" : "dots"
bounded(field) = strcol(field) ne "" && strstrt(strcol(field), "inf") == 0
number(field) = number_of(strcol(field))
off(field) = bounded(field) && (number(field) > high_of(axis) * 1.000001 || (number(field) < low_of(axis) && number(field) != 0))
# The interval of the row excludes something.
known(field) = bands && bounded(6) && bounded(field) && (bounded(field + 1) || number(field) > 0)

partial = empty = open = beyond = endless = cut = equal = letters = 0
stats numbers skip 1 using (partial = partial || ($5 > 0 && $9 > 0), empty = empty || $5 == 0, \
    endless = endless || never(6), cut = cut || at_least(12), equal = equal || alike(6), \
    open = open || (known(7) && !at_least(12) && (never(8) || off(8))), beyond = beyond || off(6), \
    letters = larger(letters, bounded(6) ? strlen(value_text($0)) : 0), $1) nooutput
count = STATS_records
# The least distance between two values, as a share of the axis.
closest = 1.0
do for [row = 1:count - 1] {
    step = x_share(row) - x_share(row - 1)
    closest = step > 0 && step < closest ? step : closest
}
alone = (sum [row = 0:count - 1] x_share(row)) == 0
margin = joined ? 0.08 : closest / 2

room = 3
plot_height = panels <= 3 ? 330 : 190
left = 66 + 9 * larger(tic_letters(axis, 4), endless ? 5 : 2)
right = 20
panel_width = (900.0 - left - right + 22) / across_in(room) - 22
pixels = closest / (1 + 2 * margin) * panel_width
tic(row) = fold(x_text(row), int(pixels / 8.8))
longest = highest = 0
do for [row = 0:count - 1] {
    longest = larger(longest, width_of(tic(row)))
    highest = larger(highest, height_of(tic(row)))
}
slanted = longest * 8.4 > pixels
tics_height = slanted ? 16 + 5.2 * longest + 14 * highest : 14 + 18 * highest
notes = (cut ? "'Arrow: at least this value.'" : "") . \
    (open ? " 'Dotted: the interval goes on.'" : "") . cautions(equal) . \
    (partial ? " 'Hollow: without runs that stopped or have no value.'" : "") . \
    (empty ? " 'Gap: no run has a value.'" : "") . \
    (beyond ? " 'Large triangle: off the scale.'" : "")
# The tics have whole values, so the caption need not explain numbers.
caption = strstrt(caption, "'x1: ") > 0 ? caption[1:strstrt(caption, "'x1: ") - 1] : caption
load scripts . "/panels.gp"
set xrange [-margin:(alone ? 0 : 1) + margin]
across_pixel = (1 + 2 * margin) / plot_width
floor_room = joined ? 32 : 8
pixel = 1.0 / (plot_height - (endless ? 50 : 28) - floor_room)
# "never" has a row of its own above the scale.
never_at = 1 + 38 * pixel
set yrange [bars ? 0 : -floor_room * pixel:1 + (endless ? 50 : 28) * pixel]
# The distance between the points at one value, so that none hides another.
slot = (joined ? 0.5 : 0.84) * pixels / lines
slot = -larger(-slot, joined ? -9 : -110)
shift = slot * across_pixel
labelled = joined ? lines <= 3 && pixels > 8 * letters : slot + 3 >= 7.4 * letters || lines == 1
label_font = font_of((joined && across == 1) || slot > 10 * letters + 8 ? 12 : 10)
if (!joined) { set grid noxtics; set xtics scale 0 }
set xtics ()
do for [row = 0:count - 1] { set xtics add (tic(row) x_share(row)) }
if (slanted) { set xtics right rotate by 40 }

beside(line) = x_share(column(0)) + (line - (lines + 1) / 2.0) * shift
mine(line) = column(1) == line && column(10) == panel
at(line) = mine(line) && bounded(6) ? beside(line) : NaN
y(field) = bounded(field) ? share(axis, number(field)) : 0
dotted(field) = known(7) && (never(field) || off(field))
# An interval that goes on is cut short.
upper(field) = !known(7) || dotted(field) ? y(6) : y(field)
lower(field) = known(7) ? y(field) : y(6)
# On a line, a label avoids the next points of other lines, and then its own line.
array ys[count]; array xs[count]; array curve[count]; array sheet[count]
stats [*:*][*:*] numbers skip 1 using (r = int($0) + 1, ys[r] = bounded(6) ? y(6) : -9, xs[r] = x_share($0), curve[r] = $1, sheet[r] = $10) nooutput
close(gap) = gap > 0 && gap < 36 * pixel
crowded(r, side) = joined && labelled && (sum [o = 1:count] (xs[o] == xs[r] && sheet[o] == sheet[r] && close(side * (ys[o] - ys[r] + (r - o) * 1e-9)))) > 0
rise(r, o) = !joined || o < 1 || o > count || curve[o] != curve[r] || xs[o] == xs[r] || sheet[o] != sheet[r] || ys[o] < 0 ? 0 : \
    (ys[o] - ys[r]) / pixel / abs(xs[o] - xs[r]) * across_pixel
under(r) = crowded(r, 1) || (labelled && !crowded(r, -1) && (rise(r, r + 1) > 0.15 || (rise(r, r - 1) > 0.3 && rise(r, r + 1) > -0.1)))
array sides[count]
do for [r = 1:count] { sides[r] = under(r) ? -1 : 1 }
side(row) = sides[int(row) + 1]
# It stands beyond a short interval, and beside a long one.
reach(row) = side(row) < 0 ? y(6) - lower(7) : larger(upper(8) - y(6), (dotted(8) || at_least(12)) * 20 * pixel)
aside(row) = reach(row) > 22 * pixel || side(row) * rise(int(row) + 1, int(row)) > 0.3
text(line) = !mine(line) || !bounded(6) ? "" : named(column(0)) . \
    (marks(column(0)) eq "" || named(column(0)) eq "" ? "" : roomy(column(0)) ? " " : "\n") . marks(column(0))
named(row) = labelled && !(side(row) < 0 && crowded(int(row) + 1, -1)) ? value_text(row) : ""
roomy(row) = 8 * (strlen(value_text(row)) + strlen(marks(row)) + 1) < (joined ? pixels : slot)
text_y(line) = y(6) + side(column(0)) * (aside(column(0)) ? 14 * pixel : larger(reach(column(0)), bars && $9 == 0 ? 0 : 5 * pixel) + 11 * pixel) + \
    (side(column(0)) > 0 && height_of(text(line)) > 1 ? 15 * pixel : 0) + (joined && !labelled ? (line - 1) * 13 * pixel : 0)
ink(line) = bars ? INK : colour(line)
# Rows without a label get an empty one: gnuplot 5.4 may crash if all labels are at NaN.
do for [panel = 1:shown] {
    eval PANEL
    eval "set ytics " . tics(axis, first_in_row)
    if (endless) {
        set ytics add ((first_in_row ? "never" : "") never_at)
        set object 1 rectangle from graph 0, first never_at - 11 * pixel to graph 1, graph 1 \
            behind fillcolor rgb "#F2F2F2" fillstyle solid noborder
    }
    plot for [line = 1:(bars ? lines : 0)] numbers skip 1 using (at(line)):(y(6) / 2):(0.46 * shift):(larger(y(6) / 2, pixel)) \
            with boxxyerror fillcolor rgb colour(line) fillstyle solid 0.85 noborder, \
        for [line = 1:lines] numbers skip 1 using (known(7) ? at(line) : NaN):(y(7)):(0):(upper(8) - y(7)) \
            with vectors nohead linewidth 1.3 linecolor rgb ink(line), \
        for [line = 1:lines] numbers skip 1 using (dotted(8) && !at_least(12) ? at(line) : NaN):(y(6)):(0):(21 * pixel) \
            with vectors nohead linewidth 1.5 dashtype (3, 4) linecolor rgb ink(line), \
        for [line = 1:lines] numbers skip 1 using (joined ? at(line) : NaN):(y(6)) with lines \
            linewidth 2.5 dashtype dashes(line) linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using (bars && $9 == 0 ? NaN : at(line)):(y(6)) with points \
            pointtype shape(line) pointsize (joined ? 1.2 : 1.5) * mark linecolor rgb ink(line), \
        for [line = 1:lines] numbers skip 1 using (at_least(12) ? at(line) : NaN):(y(6)):(0):(21 * pixel) \
            with vectors head filled size screen 0.009, 30 fixed linewidth 1.8 linecolor rgb ink(line), \
        for [line = 1:lines] numbers skip 1 using (off(6) ? at(line) : NaN):(y(6)) with points pointtype 9 \
            pointsize 2.4 * mark linecolor rgb ink(line), \
        for [line = 1:lines] numbers skip 1 using (mine(line) && never(6) ? beside(line) : NaN):(never_at) \
            with points pointtype 2 pointsize 1.3 * mark linewidth 2.5 linecolor rgb colour(line), \
        for [line = 1:lines] numbers skip 1 using ($9 > 0 ? at(line) : NaN):(y(6)) with points pointtype 7 \
            pointsize 0.6 * mark linecolor rgb "#FFFFFF", \
        for [line = 1:lines] numbers skip 1 using (beside(line)):(text_y(line)):(aside($0) ? "" : text(line)) \
            with labels center font label_font textcolor rgb ink(line), \
        for [line = 1:lines] numbers skip 1 using (beside(line) + (bars ? 4 : 7) * across_pixel):(text_y(line)):(aside($0) ? text(line) : "") \
            with labels left font label_font textcolor rgb ink(line)
}
unset multiplot
unset output
