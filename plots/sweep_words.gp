# SPDX-License-Identifier: Apache-2.0
# The WORDS of a picture with panels (sim/sweep/pictures/sweep_plot_private.h): the
# numbers of panels and of lines, the period of the panels, their names, and extra
# words. ADDED has short names of the lines, the title of the legend, and more words.
load scripts . "/sweep_numbers.gp"
panels = int(word(given, 1))
all_lines = int(word(given, 2))
period = int(word(given, 3))
lines = all_lines > 14 ? 14 : all_lines
# Bands are lighter if many may overlap.
faint = lines > 3 ? 0.5 / lines : 0.16
panel_name(i) = word(given, 3 + i)
extra(i) = word(given, 3 + panels + all_lines + i)
extras = words(given) - 3 - panels - all_lines
line_name(i) = word(added, i)
key_title = word(added, all_lines + 1)
more(i) = word(added, all_lines + 1 + i)
key_style = "line"
# The field says that the value is only a lower bound.
at_least(field) = column(field) > 0
# Lines and heat maps have eight extra words: the ends of a linear scale, what a point
# is, the title of the first key, a caution or "", "bands", "seeds" or "plain", the axes that
# have numbers, and "log", "linear" or "steps", or the title of the second key. The marks
# of each row of the CSV file follow. ADDED has the scale, three words a row, and a last one.
marks(row) = extra(9 + int(row))
value_text(row) = more(2 + 3 * int(row))
x_text(row) = more(3 + 3 * int(row))
x_share(row) = more(4 + 3 * int(row)) + 0.0
last_word = word(added, words(added))
# The value in the field has no interval.
alike(field) = strcol(field) ne "" && strcol(field + 2) eq ""
cautions(equal) = (equal ? " 'Where all seeds have the same value, the mean has no interval.'" : "") . (extra(5) ne "" ? " '" . extra(5) . "'" : "")

# With several keys, the panels form groups in which only the last key changes. A
# row never mixes groups. If the groups are long and few, each is a column.
group = period > 1 && period < panels && period <= 12 ? period : panels > 24 ? 24 : panels
groups = (panels > 24 ? 24 : panels) / group
shown = groups * group
turned(room) = groups > 1 && groups <= room && group > room
# The panels in a row, if there is room for so many of the usual width. Seven
# panels are narrower, so that none stands alone.
across_in(room) = turned(room) ? groups : group <= room ? group : room < 3 ? room : group == 4 ? 2 : group == 7 ? 4 : 3
