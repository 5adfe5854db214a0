# SPDX-License-Identifier: Apache-2.0
# rate.svg: client operations that ended, per second and by outcome.
picture_title = "Client operations"
picture_height = 385
load scripts . "/run_style.gp"

set ylabel "operations per second" textcolor rgb INK offset 1, 0
set grid y linecolor rgb "#DDDDDD"

# At most 150 bins, each of whole intervals.
bin = interval * ceil(seconds / 150.0 / interval)
# Steady rates are often whole numbers. Bins of 0.6 s would show them as spikes.
if (bin > 0.5) { bin = interval * ceil(ceil(bin - 1e-6) / interval - 1e-6) }
set boxwidth bin absolute
middle(at) = (floor(at / 1e9 / bin + 1e-6) + 0.5) * bin
# Only the boxes have a fill style. With a general one, gnuplot 6 fills the steps
# as well.
OUTCOMES = "'metrics.csv' skip 1 using (middle($1)):($2 / bin) smooth frequency with boxes linecolor rgb SKY fillstyle transparent solid 0.35 noborder notitle, " . \
    "'metrics.csv' skip 1 using (middle($1)):($2 / bin) smooth frequency with histeps linewidth 1.6 linecolor rgb BLUE title 'ok', " . \
    "'metrics.csv' skip 1 using (middle($1)):($3 / bin) smooth frequency with histeps linewidth 1.6 linecolor rgb RED title 'failed', " . \
    "'metrics.csv' skip 1 using (middle($1)):($4 / bin) smooth frequency with histeps linewidth 1.6 dashtype '-' linecolor rgb ORANGE title 'no answer'"

set macros
set yrange [0:*]
set offsets 0, 0, graph 0.04, 0
plot @SHADE, @OUTCOMES
unset multiplot
unset output
