# SPDX-License-Identifier: Apache-2.0
# why.svg: gnuplot -c why.gp SCRIPTS NAME FORMAT TITLE SECONDS FAULTS, in the
# folder that has why.csv and faults.csv. The upper part shows how likely the
# same failure is if the future is redrawn from a time on. The lower part shows
# the FAULTS rows of faults.csv that could be judged: how likely the failure is
# with and without the fault, redrawn from its start, with 95 % intervals.
scripts = ARG1
picture = ARG2
format = ARG3
about = ARG4
seconds = ARG5 + 0.0
faults = int(ARG6)
picture_title = "Redrawn futures with the same failure"
curve_height = 390
row_height = 34
rows_height = faults > 0 ? 80 + row_height * faults : 0
picture_height = curve_height + rows_height
load scripts . "/style.gp"
unset key
share(pixels) = pixels / (1.0 * picture_height)
# The svg terminal assumes letters that are too wide, and would need two rows.
key_width = format eq "svg" ? -5 : 0.5

set multiplot
# A title belongs to its plot's margins, which differ between terminals.
unset title
set label 9 sprintf("%s: %s", picture_title, about) at screen 0.53, screen 1.0 - share(20) center font title_font textcolor rgb INK
set lmargin at screen 0.09
set rmargin at screen 0.97
set tmargin at screen 1.0 - share(44)
set bmargin at screen share(rows_height + 88)
set yrange [0:1]
set ytics ("0 %%" 0, "25 %%" 0.25, "50 %%" 0.5, "75 %%" 0.75, "100 %%" 1)
set grid y linecolor rgb "#DDDDDD"
set ylabel "share of futures" textcolor rgb INK offset 1, 0
set xlabel "virtual time from which the future is redrawn (s)" textcolor rgb INK offset 0, format eq "svg" ? 0.7 : 0
set xrange [0:(seconds > 0 ? seconds * 1.01 : 1)]
set key at screen 0.53, screen share(rows_height + 24) center bottom horizontal maxrows 1 samplen 1.5 width key_width textcolor rgb INK
set arrow 1 from first seconds, graph 0 to first seconds, graph 1 nohead linecolor rgb RED linewidth 1.2 back
set label 1 "failed" at first seconds, graph 1.03 right font small_font textcolor rgb RED
# A line is the start of a needed fault. Other faults have a mark on the time axis.
start(is_needed) = (strcol(3) eq 'needed') == is_needed ? column(2) / 1e9 : NaN
plot "faults.csv" skip 1 using (start(1)):(0):(0):(1) with vectors nohead linewidth 1.8 linecolor rgb 0x7A3B5E title "needed fault", \
    "faults.csv" skip 1 using (start(0)):(0) with points pointtype 9 pointsize 0.9 linecolor rgb GREY title "other fault", \
    "why.csv" skip 1 using ($1 / 1e9):5:6 with filledcurves fillcolor rgb SKY fillstyle transparent solid 0.35 noborder title "95 % interval", \
    "why.csv" skip 1 using ($1 / 1e9):($3 / $2) with linespoints linewidth 1.8 pointtype 7 pointsize 0.5 linecolor rgb BLUE title "same failure"

# Needed lines first, then the others, each by time, as far apart as the text
# above their marks needs. Strings that stand for parts of a plot must be there
# before the block.
needed = 0
if (faults > 0) {
    stats "faults.csv" skip 1 using (strcol(3) eq 'needed' ? 1 : 0) nooutput
    needed = int(STATS_sum)
}
place(variable, word, x) = sprintf("(strcol(3) eq '%s' ? (%s = %s + 1, %s) : NaN)", word, variable, variable, x)
# gnuplot 5.4 crashes if a plot leaves out all its labels, so there is no plot for a
# word that no row has.
some(word) = word eq "needed" ? needed > 0 : needed < faults
marks(variable, word, x, low, high, shift, colour) = !some(word) ? "" : \
    sprintf("'faults.csv' skip 1 using %s:(%s + %g):%s:%s with xerrorbars pointtype 7 pointsize 0.7 linewidth 1.8 linecolor rgb '%s' notitle,", \
            place(variable, word, x), variable, shift, low, high, colour)
texts(variable, word, colour) = !some(word) ? "" : \
    sprintf("'faults.csv' skip 1 using %s:(%s - 0.27):16 with labels left font small_font textcolor rgb '%s' notitle,", \
            place(variable, word, "0.005"), variable, colour)
a = 0; b = 0; c = 0; d = needed; e = needed; f = needed
WITH = marks("a", "needed", "$6 / $5", "8", "9", 0.09, ORANGE) . marks("d", "unclear", "$6 / $5", "8", "9", 0.09, ORANGE)
WITHOUT = marks("b", "needed", "$11 / $10", "13", "14", 0.3, BLUE) . marks("e", "unclear", "$11 / $10", "13", "14", 0.3, BLUE)
WORDS = texts("c", "needed", INK) . texts("f", "unclear", "#777777")

if (faults > 0) {
    unset arrow 1
    unset label 1
    unset key
    set label 9 "The same failure with and without each fault, redrawn from its start" at screen 0.53, screen share(rows_height - 8) center font title_font textcolor rgb INK
    set tmargin at screen share(rows_height - 44)
    set bmargin at screen share(36)
    set xrange [0:1]
    set xtics ("0 %%" 0, "25 %%" 0.25, "50 %%" 0.5, "75 %%" 0.75, "100 %%" 1) textcolor rgb INK
    unset xlabel
    unset ylabel
    set yrange [faults + 0.6:0.35]
    set ytics ("" 0) scale 0
    set grid noy x linecolor rgb "#DDDDDD"
    set key at graph 1, graph 1.0 right bottom horizontal samplen 1.2 width key_width
    # A band behind what is needed.
    if (needed > 0) {
        set object 1 rectangle from graph 0, first 0.5 to graph 1, first needed + 0.5 back fillcolor rgb "#F6EEF2" fillstyle solid noborder
    }
    plot @WITH @WITHOUT @WORDS \
        NaN with boxes fillstyle solid noborder linecolor rgb "#F6EEF2" title "needed", \
        NaN with linespoints pointtype 7 pointsize 0.7 linewidth 1.8 linecolor rgb ORANGE title "with the fault, 95 %", \
        NaN with linespoints pointtype 7 pointsize 0.7 linewidth 1.8 linecolor rgb BLUE title "without it, 95 %"
}
unset multiplot
# A title belongs to its plot's margins, which differ between terminals.
unset title
set label 9 sprintf("%s: %s", picture_title, about) at screen 0.53, screen 1.0 - share(20) center font title_font textcolor rgb INK
unset output
