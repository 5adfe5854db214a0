# SPDX-License-Identifier: Apache-2.0
# roles.svg: the roles of all nodes over time, with a row for each node and a
# colour for each role. Labels show the terms of leaders. In a large run, the
# nodes that are not `shown` share three rows, which sim/report/plot.c fills.
others = shown eq "" ? 0 : nodes - words(shown)
rows = nodes - others
node_of(row) = others ? int(word(shown, row)) : row
row_of(node) = !others ? node : (found = strstrt(shown, sprintf(" %d ", node)), \
    found > 0 ? words(shown[1:found]) + 1 : NaN)
all_rows = others ? rows + 3 : rows
row_height = all_rows > 12 ? 24 : 36
set datafile separator ","
has_roles = 0
stats [*:*][*:*] 'roles.csv' using (has_roles = has_roles || ($0 > 0 && strcol(2) ne "4" && strcol(2) ne "5")) nooutput
picture_title = has_roles ? "Roles and terms" : "Nodes up and down"
picture_height = 160 + row_height * (all_rows > 4 ? all_rows : 4)
array labels[nodes + 1]
do for [node = 1:nodes] { labels[node] = sprintf("n%d", node) }
longest = others ? 14 : 0 # in the smaller letters of the kinds of faults
label(node, text) = node < 1 || node > nodes ? 0 : (labels[node] = text, \
    longest = 1.3 * strlen(text) > longest ? 1.3 * strlen(text) : longest)
if (named) {
    stats [*:*][*:*] 'groups.csv' skip 1 using \
        (label(int($1), sprintf("n%d (%s:%d)", $1, strcol(2), $3))) nooutput
}
load scripts . "/run_style.gp"

# The key names nodes that are not members only if there are any.
outside = 0
stats [*:*][*:*] 'roles.csv' using (outside = outside || strcol(2) eq "6") nooutput

set yrange [-(all_rows + 0.6):-0.4]
set ylabel (named || others ? "" : "node") textcolor rgb INK offset -1, 0
node_font = font_of(12)
term_font = font_of(10)
set ytics ("" 1) scale 0 font node_font
do for [row = 1:rows] {
    set ytics add (labels[node_of(row)] -row)
}
if (others) {
    set ytics add (sprintf("%d others", others) -(rows + 2))
}

paint(role) = role == 0 ? 0xA9D5F2 : role == 1 ? 0xF0E442 : \
    role == 2 ? 0xE69F00 : role == 3 ? 0x0072B2 : role == 4 ? 0x555555 : \
    role == 5 ? 0x9FD9C6 : 0xDDDDDD
half = 0.4
# Label the terms for which there is room.
fits(start, end) = end - start > seconds * 0.07

# After hundreds of faults, widened candidacies would hide all other roles.
roles(role) = sprintf("'roles.csv' skip 1 using ($2 == %d ? ($4 + $5) / 2e9 : NaN):(-row_of($1)):($4 / 1e9):(crowded ? $5 / 1e9 : ends($4 / 1e9, $5 / 1e9)):(-row_of($1) - half):(-row_of($1) + half):(paint($2)) with boxxyerror fillcolor rgb variable fillstyle solid noborder notitle", role)
# Rare and short roles are drawn last, above the others.
ROWS = roles(6) . ", " . roles(5) . ", " . roles(0) . ", " . roles(4) . ", " . roles(3) . \
    ", " . roles(1) . ", " . roles(2)
level(percent) = -all_rows - half + (2 + 2 * half) * percent / 100.0
if (others) {
    ROWS = ROWS . ", 'roles.others.partial' using ($2 / 1e9):(level($4)):($2 / 1e9):($3 / 1e9):(level($4)):(level($5)):(paint($1)) with boxxyerror fillcolor rgb variable fillstyle solid noborder notitle"
}
TERMS = "'roles.csv' skip 1 using ($2 == 3 && $3 > 0 && fits($4 / 1e9, $5 / 1e9) ? ($4 + $5) / 2e9 : NaN):(-row_of($1)):(sprintf('term %d', $3)) with labels font term_font textcolor rgb '#FFFFFF' notitle"
# gnuplot dies of labels that have only one row, without a value.
TERMS = has_roles ? TERMS : "NaN notitle"
KEY = "NaN with boxes fillstyle solid noborder linecolor rgb 0x0072B2 title 'leader', " . \
    "NaN with boxes fillstyle solid noborder linecolor rgb 0xA9D5F2 title 'follower', " . \
    "NaN with boxes fillstyle solid noborder linecolor rgb 0xF0E442 title 'pre-candidate', " . \
    "NaN with boxes fillstyle solid noborder linecolor rgb 0xE69F00 title 'candidate', "
KEY = (has_roles ? KEY : "") . \
    "NaN with boxes fillstyle solid noborder linecolor rgb 0x555555 title 'down', " . \
    "NaN with boxes fillstyle solid noborder linecolor rgb 0x9FD9C6 title 'up'"
if (outside) {
    KEY = KEY . ", NaN with boxes fillstyle solid noborder linecolor rgb 0xDDDDDD title 'not a member'"
}

# Marks on the rows of the nodes that a fault hits. A pause covers the middle of
# the row. A partition is a strip at the lower edge, on all sides but the last.
# Other faults are strips at the upper edge.
before(text, mark) = strstrt(text, mark) > 0 ? text[1:strstrt(text, mark) - 1] : text
hits(whom, node) = (place = strstrt(" " . whom . " ", sprintf(" n%d ", node)), \
    place > 0 && (strstrt(whom, "|") == 0 || strstrt(whom[place:*], "|") > 0))
shift(kind, package) = kind eq "pause" ? 0 : package eq "partition" ? -half : half
reach(kind) = kind eq "pause" ? 0.13 : 0.08
# Row rows + 1 marks the others, which sim/report/plot.c calls n0.
mark_at(row, lift) = row > rows ? lift * (1 + 1 / half) - rows - 2 : lift - row
MARKS = "for [row = 1:rows + (others > 0)] '" . (others ? "roles.faults.partial" : "faults.csv") . "' skip 1 using " . \
    "(hits(before(before(strcol(5), ':'), ' ('), row > rows ? 0 : node_of(row)) ? ($3 / 1e9 + ends($3 / 1e9, $4 / 1e9)) / 2 : NaN):" . \
    "(mark_at(row, shift(strcol(2), strcol(6)))):((ends($3 / 1e9, $4 / 1e9) - $3 / 1e9) / 2):(reach(strcol(2))):" . \
    "(look(strcol(6))) with boxxyerror fillcolor rgb variable fillstyle solid noborder notitle"

set macros
if (faults == 0) {
    plot @ROWS, @TERMS, @KEY
} else {
    plot @SHADE, @ROWS, @MARKS, @TERMS, @KEY
}
unset multiplot
unset output
