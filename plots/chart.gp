# SPDX-License-Identifier: Apache-2.0
# A chart: gnuplot -c SCRIPTS/chart.gp SCRIPTS PICTURE FORMAT TITLE HEIGHT.
# sim/report/plot_chart.c writes the shapes: kind, x, y, width, height, colour and
# text. Places are pixels, and the kinds are those of sim/report/chart_layout.h.
picture = ARG2
format = ARG3
height = int(ARG5)
heading = 34
shapes = picture . ".shapes.partial"

set encoding utf8
set datafile separator ","
# The PNG has twice as many pixels each way, because its texts are small.
if (format eq "svg") {
    set terminal svg size 900, height + heading background "#FFFFFF" noenhanced
    mark = 1.0
} else {
    set terminal pngcairo size 1800, 2 * (height + heading) fontscale 1.5 \
        linewidth 2 background "#FFFFFF" noenhanced
    mark = 2.7
}
set output sprintf("%s.%s.partial", picture, format)
set margins 0, 0, 0, 0
unset border
unset tics
unset key
set xrange [0:900]
set yrange [height:-heading]
set label ARG4 at 12, -14 left font "DejaVu Sans,17" textcolor rgb "#222222"

plain = "DejaVu Sans,11"
small = "DejaVu Sans,10"
x(kind) = column(1) == kind ? column(2) : NaN
plot shapes using ($1 <= 1 ? $2 + $4 / 2 : NaN):3:($4 / 2 + 0.15):($5 / 2):6 with boxxyerror \
        fillcolor rgb variable fillstyle solid noborder, \
    "" using (x(9)):3:4:5 with vectors nohead linecolor rgb "#222222", \
    "" using (x(7)):3:7:6 with labels left font small textcolor rgb variable, \
    "" using (x(2)):($3 - 1) with points pointtype 11 pointsize 1.7 * mark linecolor rgb "#FFFFFF", \
    "" using (x(2)):($3 - 1) with points pointtype 11 pointsize 1.15 * mark linecolor rgb "#222222", \
    "" using (x(3)):3 with points pointtype 7 pointsize 1.2 * mark linecolor rgb "#222222", \
    "" using (x(3)):3 with points pointtype 7 pointsize 0.75 * mark linecolor rgb "#FFFFFF", \
    "" using (x(4)):3:7:6 with labels left font plain textcolor rgb variable, \
    "" using (x(5)):3:7:6 with labels left font "DejaVu Sans Bold,12" textcolor rgb variable, \
    "" using (x(6)):3:7:6 with labels right font plain textcolor rgb variable, \
    "" using (x(8)):3:7:6 with labels center font small textcolor rgb variable, \
    "" using (x(8)):($3 - 11):(0):(4) with vectors nohead linecolor rgb "#666666"
unset output
