# SPDX-License-Identifier: Apache-2.0
# paired-METRIC.svg: the same seeds run in two ways, sorted by difference. The
# words are the number of pairs, the names of both ways, the mean difference and
# its 95 % interval.
scripts = ARG1
picture = ARG2
format = ARG3
about = ARG4
label = ARG5
given = ARG6
caption = ARG7
count = int(word(given, 1))
before = word(given, 2)
after = word(given, 3)
mean = word(given, 4) + 0.0
low = word(given, 5) + 0.0
high = word(given, 6) + 0.0
picture_title = label . ", the same seeds"
caption_height = 17.0 * words(caption)
picture_height = int(470 + caption_height)
load scripts . "/sweep_style.gp"
stats numbers skip 1 using ($6 > 0 ? 1 : 0) nooutput
more = STATS_mean * 100
stats numbers skip 1 using ($6 < 0 ? 1 : 0) nooutput
less = STATS_mean * 100

set xrange [0:1]
set xlabel sprintf("share of %d seeds, sorted by difference", count) textcolor rgb INK
set ylabel "difference of " . label textcolor rgb INK offset 1, 0
set grid y linecolor rgb "#DDDDDD"
set arrow 1 from graph 0, first 0 to graph 1, first 0 nohead linewidth 1.2 linecolor rgb INK
set object 1 rectangle from graph 0, first low to graph 1, first high \
    fillcolor rgb ORANGE fillstyle transparent solid 0.3 noborder back
set arrow 2 from graph 0, first mean to graph 1, first mean nohead linewidth 1.4 dashtype 2 linecolor rgb RED
do for [i = 1:words(caption)] {
    set label word(caption, i) at screen 0.08, screen (caption_height - 17 * i + 12) / picture_height \
        left font small_font textcolor rgb "#555555"
}
set key maxrows 2 Left reverse
set key at screen 0.5, screen (caption_height + 52) / picture_height center top
set bmargin at screen (caption_height + 115) / picture_height
plot numbers skip 1 using 1:6 with points pointtype 7 pointsize (count > 2000 ? 0.2 : 0.5) linecolor rgb BLUE title sprintf("%s minus %s: higher in %.0f %% of seeds, lower in %.0f %%", after, before, more, less), \
    NaN with lines dashtype 2 linewidth 1.4 linecolor rgb RED title sprintf("mean %.4g (shaded 95 %% interval: %.4g to %.4g)", mean, low, high)
unset output
