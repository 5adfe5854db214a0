# SPDX-License-Identifier: Apache-2.0
# heat-METRIC.svg: a metric for each pair of values of the first two varied keys,
# with a panel for each value of the others. The last word labels the scale.
# Text 6 of TITLES has a digit for each row of the CSV file: 1 if it is beyond a limit.
scripts = ARG1; picture = ARG2; format = ARG3; given = ARG6; caption = ARG7; added = ARG8; titles = ARG9
load scripts . "/sweep_words.gp"
axis = more(1)
label = last_word
# The CSV file has an apostrophe before a text such as -5ms, for spreadsheets.
plain(text) = text[1:1] eq "'" && strstrt("=+-@", text[2:2]) > 0 ? text[2:*] : text
# The label of a value on an axis, or its number.
tic(which, number, field) = strstrt(extra(7), which) > 0 ? sprintf("%s%d", which, int(column(number)) + 1) : plain(strcol(field))
x_letters = 0
y_letters = 0
partial = 0
empty = 0
cut = 0
equal = 0
stats numbers skip 1 using (x_letters = larger(x_letters, strlen(tic("x", 1, 3))), \
    y_letters = larger(y_letters, strlen(tic("y", 2, 4))), partial = partial || ($5 > 0 && $9 > 0), \
    empty = empty || $5 == 0, cut = cut || at_least(12), equal = equal || alike(6), $1):2 nooutput
columns = int(STATS_max_x) + 1
rows = int(STATS_max_y) + 1

left = 54 + 9 * y_letters
right = 116
room = int(larger(1, (900 - left - right) / (36 * columns + 16)))
room = room > 3 ? 3 : room
# The label of the scale must fit beside the panels.
plot_height = larger(larger(panels == 1 ? 260 : 170, 7.6 * strlen(label) - 110), (panels == 1 ? 54 : 40) * rows)
slanted = x_letters * 9 + 6 > (900 - left - right) / across_in(room) / columns
tics_height = slanted ? 26 + 6.4 * x_letters : 30
notes = (cut ? "'≥: at least this value.'" : "") . cautions(equal) . \
    (partial ? " '* Some runs are left out, because they have no value or a failure stopped them.'" : "") . \
    (empty ? " 'none: no run has a value.'" : "")
load scripts . "/panels.gp"
set xrange [-0.5:columns - 0.5]
set yrange [rows - 0.5:-0.5]
set border 0
unset grid
set xtics scale 0
set ytics scale 0
if (slanted) { set xtics right rotate by 45 }

# Cividis (Nunez, Anderton, Renslow, 2018), which colour-blind readers see in the
# same order.
set palette defined (0 "#00224E", 0.25 "#35456C", 0.5 "#7C7B78", \
    0.75 "#BCAF6F", 1 "#FEE838")
set cbrange [0:1]
eval "set cbtics " . tics(axis, 1)
box_height = larger(plot_height, down > 1 ? 260 : 0)
set colorbox vertical user origin x_at(800), y_at(top + name_height + box_height) size x_at(16), box_height / (1.0 * picture_height)
set label label at screen x_at(884), screen y_at(top + name_height + box_height / 2) center rotate by 90 font font_of(11) textcolor rgb INK

# Light text on dark cells.
paper(value) = value < 0.55 ? 0xFFFFFF : 0x222222
filled(field) = column(10) == panel && column(5) > 0 ? column(field) : NaN
number(field) = column(5) > 0 && !never(field) ? share(axis, number_of(strcol(field))) : 0
framed(row) = limit_words[row + 1:row + 1] eq "1"
suffix(signs) = signs eq "" ? "" : (plot_width / columns > 90 ? " " : "\n") . signs
row_name(field) = first_in_row ? tic("y", 2, field) : ""
cell_font = font_of(plot_width / columns > 70 ? 12 : plot_width / columns > 42 ? 9 : 8)
do for [panel = 1:shown] {
    eval PANEL
    if (panel > 1) { unset colorbox }
    plot numbers skip 1 using 1:2:(0.48):(0.46):xticlabels(tic("x", 1, 3)):yticlabels(row_name(4)) \
            with boxxyerror fillcolor rgb "#F2F2F2" fillstyle solid noborder, \
        numbers skip 1 using (filled(1)):2:(0.48):(0.46):(number(6)) with boxxyerror fillcolor palette fillstyle solid noborder, \
        numbers skip 1 using (never(6) ? filled(1) : NaN):2:(0.48):(0.46) with boxxyerror fillcolor rgb "#A63603" fillstyle solid noborder, \
        for [ring = 1:2] numbers skip 1 using (framed(int($0)) ? filled(1) : NaN):2:(0.48 - 2.0 * columns / plot_width):(0.46 - 2.0 * rows / plot_height) \
            with boxxyerror fillstyle empty linewidth (ring == 1 ? 7 : 3.5) linecolor rgb (ring == 1 ? "#FFFFFF" : LIMIT), \
        numbers skip 1 using ($10 == panel ? $1 : NaN):2:($5 == 0 ? "none" : (never(6) ? "never" : (at_least(12) ? "≥" : "") . value_text($0)) . ($9 > 0 ? "*" : "") . suffix(marks($0))): \
            ($5 == 0 ? 0x777777 : paper(number(6))) with labels font cell_font textcolor rgb variable
}
unset multiplot
unset output
