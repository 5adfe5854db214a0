# SPDX-License-Identifier: Apache-2.0
# Shared by the pictures over many seeds: style.gp, and the name of their CSV file.
# gnuplot -c PICTURE.gp SCRIPTS NAME FORMAT SCENARIO LABEL WORDS
load scripts . "/style.gp"
numbers = picture . ".csv"
