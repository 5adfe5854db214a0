# SPDX-License-Identifier: Apache-2.0
# How the pictures over many seeds read their arguments and CSV files:
# gnuplot -c PICTURE.gp SCRIPTS NAME FORMAT SCENARIO LABEL WORDS CAPTION ADDED TITLES
# CAPTION has a quoted word for each line. In TITLES, each text ends with the byte 31.
set encoding utf8
part(text, i) = i == 1 ? text[1:strstrt(text, "\037") - 1] : part(text[strstrt(text, "\037") + 1:*], i - 1)
with_caption = part(titles, 1) eq "1"
heading = part(titles, 2); x_title = part(titles, 3); y_title = part(titles, 4); subtitle = part(titles, 5)
numbers = picture . ".csv"
set datafile separator ","
larger(a, b) = a > b ? a : b
never(field) = strcol(field) eq "inf"
# gnuplot 5.4 reads an exponent in a text only after a decimal point.
number_of(text) = (strstrt(text, ".") > 0 || strstrt(text, "e") == 0 ? text : \
    text[1:strstrt(text, "e") - 1] . ".0" . text[strstrt(text, "e"):*]) + 0.0

# An axis is a text of sweep_axis_words(), and is drawn from 0 to 1.
low_of(axis) = word(axis, 1) + 0.0
high_of(axis) = word(axis, 2) + 0.0
is_log(axis) = word(axis, 3) eq "1"
share(axis, value) = value <= low_of(axis) ? 0.0 : value >= high_of(axis) ? 1.0 : \
    is_log(axis) ? log(value / low_of(axis)) / log(high_of(axis) / low_of(axis)) : \
    (value - low_of(axis)) / (high_of(axis) - low_of(axis))
# Returns the list for `set xtics`. Its texts are empty unless @named.
tics_from(axis, named, i) = i > words(axis) ? "" : sprintf("%s'%s' %.6f", i > 4 ? ", " : "", \
    named ? word(axis, i) : "", share(axis, word(axis, i + 1) + 0.0)) . tics_from(axis, named, i + 2)
tics(axis, named) = "(" . tics_from(axis, named, 4) . ")"
tic_letters(axis, i) = i > words(axis) ? 0 : larger(strlen(word(axis, i)), tic_letters(axis, i + 2))

# Breaks a text at blanks into lines of at most n letters, as far as that is possible.
blank(text, n) = n < 1 ? strstrt(text, " ") : text[n:n] eq " " ? n : blank(text, n - 1)
fold(text, n) = strlen(text) <= n || strstrt(text, " ") == 0 ? text : \
    text[1:blank(text, n + 1) - 1] . "\n" . fold(text[blank(text, n + 1) + 1:*], n)
height_of(text) = text eq "" ? 0 : strstrt(text, "\n") == 0 ? 1 : 1 + height_of(text[strstrt(text, "\n") + 1:*])
width_of(text) = strstrt(text, "\n") == 0 ? strlen(text) : larger(strstrt(text, "\n") - 1, width_of(text[strstrt(text, "\n") + 1:*]))
