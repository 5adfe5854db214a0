# SPDX-License-Identifier: Apache-2.0
# How the pictures over many seeds read numbers from their arguments and CSV files.
set datafile separator ","
never(field) = strcol(field) eq "inf"
# gnuplot 5.4 reads an exponent in a text only after a decimal point.
number_of(text) = (strstrt(text, ".") > 0 || strstrt(text, "e") == 0 ? text : \
    text[1:strstrt(text, "e") - 1] . ".0" . text[strstrt(text, "e"):*]) + 0.0
