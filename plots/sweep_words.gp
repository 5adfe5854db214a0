# SPDX-License-Identifier: Apache-2.0
# The arguments of a picture with panels (sim/sweep/pictures/sweep_plot_private.h):
# gnuplot -c PICTURE.gp SCRIPTS NAME FORMAT SCENARIO LABEL WORDS CAPTION. The words
# are the numbers of panels and of lines, the period of the panels, their names, and
# what the script needs besides. The caption has a quoted word for each line.
panels = int(word(given, 1))
all_lines = int(word(given, 2))
period = int(word(given, 3))
lines = all_lines > 14 ? 14 : all_lines
# Bands are lighter if many may overlap.
faint = lines > 3 ? 0.5 / lines : 0.16
panel_name(i) = word(given, 3 + i)
line_name(i) = word(given, 3 + panels + i)
extra(i) = word(given, 3 + panels + all_lines + i)
picture_title = label
subtitle = ""
numbers = picture . ".csv"
larger(a, b) = a > b ? a : b
load scripts . "/sweep_numbers.gp"
# The field says that the value is only a lower bound.
at_least(field) = column(field) > 0
# The marks of a row of the CSV file follow the eight extra words of lines and heat maps.
marks(row) = extra(9 + int(row))
# The value in the field has no interval.
alike(field) = strcol(field) ne "" && strcol(field + 2) eq ""
AT_LEAST = "at least this value. It depends on runs that gave only a lower bound, so the true value may be higher."
ALIKE = "Where all seeds have the same value, the mean has no confidence interval."
# The label of a value on an axis of lines and heat maps, or its number.
tic(axis, number, field) = strstrt(extra(7), axis) > 0 ? sprintf("%s%d", axis, int(column(number)) + 1) : strcol(field)

# With several keys, the panels form groups in which only the last key changes. A
# row never mixes groups. If the groups are long and few, each is a column.
group = period > 1 && period < panels && period <= 12 ? period : panels > 24 ? 24 : panels
groups = (panels > 24 ? 24 : panels) / group
shown = groups * group
turned(room) = groups > 1 && groups <= room && group > room
# The panels in a row, if there is room for so many of the usual width. Seven
# panels are narrower, so that none stands alone.
across_in(room) = turned(room) ? groups : group <= room ? group : room < 3 ? room : group == 4 ? 2 : group == 7 ? 4 : 3
