# SPDX-License-Identifier: Apache-2.0
# gnuplot -c predictions.gp PLOTS FORMAT draws pairs.csv. Its columns are the figure, its
# set and unit, the simulated value, and the median, lowest and highest live value.
rows = int(system("wc -l <pairs.csv"))
picture = "predictions"; format = ARG2; picture_height = 170 + 21 * rows
picture_title = "Simulated against live"; about = "the same nodes and the same client"
load ARG1 . "/style.gp"
set lmargin 24; set rmargin 22
set logscale x
set xrange [0.4:2.5]; set yrange [rows - 0.4:-1.4]
set xtics (0.5, 0.8, 1, 1.2, 2); set ytics scale 0
set grid xtics ytics linecolor rgb GREY
set xlabel "simulated / live; the band is within 20 %"
set object rectangle from 0.8, graph 0 to 1.2, graph 1 behind \
    fillcolor rgb "#E3F3EE" fillstyle solid noborder
set label "simulated / live" at 2.5, -1 offset 1, 0
ratio(simulated, live) = simulated < 0.4 * live ? 0.4 : simulated > 2.5 * live ? 2.5 : simulated / live
plot "pairs.csv" using (1):0:($6 / $5):($7 / $5):ytic(1) with xerrorbars \
        pointtype -1 linewidth 2 linecolor rgb GREY title "range of live rounds", \
    for [group = 1:int(system("tail -n 1 pairs.csv | cut -d, -f2"))] \
        "" using ($2 == group ? ratio($4, $5) : NaN):0 pointtype int(word("7 5 9 13", group)) \
        linecolor rgb colour(group) title word("first further gaps blind", group) . " set", \
    "" using (2.5):0:(sprintf($5 < 100 ? "%.1f / %.1f %s" : "%.0f / %.0f %s", $4, $5, strcol(3))) \
        with labels left offset 1, 0 notitle
