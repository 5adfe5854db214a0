# SPDX-License-Identifier: Apache-2.0
# Shared by the pictures over many seeds: style.gp, and the name of their CSV file.
# gnuplot -c PICTURE.gp SCRIPTS NAME FORMAT SCENARIO LABEL WORDS CAPTION
load scripts . "/style.gp"
numbers = picture . ".csv"
# Points of the svg terminal are larger.
mark = format eq "svg" ? 0.75 : 1.0
# Returns the next number that is 1, 2 or 5 times a power of ten.
round_step(least) = (decade = 10.0 ** floor(log10(least)), \
    decade * (least <= decade ? 1 : least <= 2 * decade ? 2 : least <= 5 * decade ? 5 : 10))
