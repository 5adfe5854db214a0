# SPDX-License-Identifier: Apache-2.0
# The WORDS of a picture with panels (sim/sweep/pictures/sweep_plot_private.h): the
# numbers of panels and of lines, the period of the panels, their names, the title
# of the legend, and what the script needs besides.
load scripts . "/sweep_numbers.gp"
panels = int(word(given, 1))
all_lines = int(word(given, 2))
period = int(word(given, 3))
lines = all_lines > 14 ? 14 : all_lines
# Bands are lighter if many may overlap.
faint = lines > 3 ? 0.5 / lines : 0.16
panel_name(i) = word(given, 3 + i)
line_name(i) = word(given, 3 + panels + i)
key_title = word(given, 4 + panels + all_lines)
extra(i) = word(given, 4 + panels + all_lines + i)
extras = words(given) - 4 - panels - all_lines
key_style = "line"
# The field says that the value is only a lower bound.
at_least(field) = column(field) > 0
# In lines and heat maps, four words for each row of the CSV file follow three others.
marks(row) = extra(4 + 4 * int(row))
value_text(row) = extra(5 + 4 * int(row))
x_text(row) = extra(6 + 4 * int(row))
x_share(row) = extra(7 + 4 * int(row)) + 0.0
# The value in the field has no interval.
alike(field) = strcol(field) ne "" && strcol(field + 2) eq ""
ALIKE = "Where all seeds have the same value, the mean has no interval."

# With several keys, the panels form groups in which only the last key changes. A
# row never mixes groups. If the groups are long and few, each is a column.
group = period > 1 && period < panels && period <= 12 ? period : panels > 24 ? 24 : panels
groups = (panels > 24 ? 24 : panels) / group
shown = groups * group
turned(room) = groups > 1 && groups <= room && group > room
# The panels in a row, if there is room for so many of the usual width. Seven
# panels are narrower, so that none stands alone.
across_in(room) = turned(room) ? groups : group <= room ? group : room < 3 ? room : group == 4 ? 2 : group == 7 ? 4 : 3
