# SPDX-License-Identifier: Apache-2.0
# Shared by all pictures. Colours: Okabe and Ito, "Color Universal Design"
# (2008), which colour-blind readers can tell apart.
ORANGE = "#E69F00"
SKY = "#56B4E9"
GREEN = "#009E73"
YELLOW = "#F0E442"
BLUE = "#0072B2"
RED = "#D55E00"
PURPLE = "#CC79A7"
GREY = "#999999"
INK = "#222222"

set encoding utf8
set decimalsign "."
set datafile separator ","
set datafile missing ""

if (format eq "svg") {
    set terminal svg size 900, picture_height font "DejaVu Sans,13" \
        background "#FFFFFF" noenhanced
} else {
    set terminal pngcairo size 900, picture_height font "DejaVu Sans,10" \
        background "#FFFFFF" noenhanced
}
set output sprintf("%s.%s.partial", picture, format)

# pngcairo measures in points, svg in pixels.
font_of(points) = sprintf(",%d", format eq "svg" ? points * 4 / 3 : points)
title_font = font_of(15)
small_font = font_of(9)
set title sprintf("%s: %s", picture_title, about) font title_font \
    textcolor rgb INK offset 0, 0.3
set border 3 linecolor rgb "#666666"
set tics nomirror textcolor rgb INK
set xrange [0:(seconds > 0 ? seconds : 1)]
time_label = "virtual time (s)"
if (seconds > 10000) {
    time_unit = seconds > 3 * 86400 ? 86400 : 3600
    time_label = time_unit == 3600 ? "virtual time (hours)" : "virtual time (days)"
    set xtics ("0" 0)
    do for [i = 0:int(seconds / time_unit):ceil(seconds / time_unit / 12)] {
        set xtics add (sprintf("%d", i) i * time_unit)
    }
}
set xlabel time_label textcolor rgb INK
set y2range [0:1]
unset y2tics
set key at screen 0.5, screen 7.0 / picture_height center bottom horizontal maxrows 1 \
    samplen 1.5 width 0.5 textcolor rgb INK
set lmargin 9
set rmargin 3
set bmargin 6.2

# Faults are shaded bands, with their names if there is room for them. Even a very
# short fault is as wide as a line.
sliver = seconds / 900.0
band_end(start, end) = end - start < sliver ? start + sliver : end
# If many bands overlap, they are lighter, so that the picture above them stays
# readable.
overlap = 0
if (faults > 0) {
    stats "faults.csv" skip 1 using (($4 - $3) / 1e9) nooutput
    # Other pictures have other columns, and then no sum.
    overlap = seconds > 0 && exists("STATS_sum") ? STATS_sum / seconds : 0
}
faint = overlap <= 1.2 ? 0.25 : 0.3 / overlap
name_faults = faults <= 12

# A band has the colour of the package that its fault belongs to
# (sim/scenario/nemesis.c), and a strip in a lane of the package's own on top, which
# shows it where many overlap. The key names the packages that occur, or, if
# that is short, their kinds of faults, as the bands do.
packages = "partition kill pause clock packet disk upkeep other"
look(package) = package eq "partition" ? PURPLE : package eq "kill" ? RED : \
    package eq "pause" ? "#A6761D" : package eq "clock" ? "#7570B3" : \
    package eq "packet" ? GREEN : package eq "disk" ? INK : \
    package eq "upkeep" ? "#DDCC77" : GREY
band(package, low, high, filling) = sprintf("'faults.csv' skip 1 using (strcol(6) eq '%s' ? ($3 / 1e9 + band_end($3 / 1e9, $4 / 1e9)) / 2 : NaN):(%g):($3 / 1e9):(band_end($3 / 1e9, $4 / 1e9)):(%g):(%g) axes x1y2 with boxxyerror fillcolor rgb '%s' fillstyle %s noborder notitle", package, (low + high) / 2.0, low, high, look(package), filling)
kinds = ""
note(kind) = strstrt(", " . kinds . ",", " " . kind . ",") > 0 ? 1 : (kinds = kinds . (kinds eq "" ? "" : ", ") . kind, 1)
title_of(package) = strlen(kinds) <= 12 ? kinds : package
lane = 6.5 / picture_height
lanes = 0
BANDS = "NaN notitle"
LANES = "NaN notitle"
if (faults > 0) {
    do for [package in packages] {
        kinds = ""
        stats "faults.csv" skip 1 using (strcol(6) eq package ? note(strcol(2)) : 0) nooutput
        if (STATS_sum > 0) {
            lanes = lanes + 1
            BANDS = BANDS . ", " . band(package, 0, 1, sprintf("transparent solid %g", faint))
            LANES = LANES . ", " . band(package, 1 - lanes * lane, 1 - (lanes - 0.8) * lane, "solid") . \
                sprintf(", NaN with boxes fillstyle solid noborder linecolor rgb '%s' title '%s'", look(package), title_of(package))
        }
    }
}

# The names of the faults. A name without room beside the one before it is added to
# that one, unless both are equal. `names` is a list of times and texts.
names = ""
name = ""
name_at = -1.0
room(text) = (strlen(text) + 1.5) * seconds / 115.0
joined(kind) = strstrt(", " . name . ",", ", " . kind . ",") > 0 ? name : name . ", " . kind
close_name(x) = (names = names . (name eq "" ? "" : sprintf("%.9f '%s' ", name_at, name)))
add_name(at, kind) = name ne "" && at < name_at + room(name) ? (name = joined(kind), 1) : \
    (close_name(0), name = kind, name_at = at, 1)
if (faults > 0 && name_faults && exists("failed")) {
    stats "faults.csv" skip 1 using (add_name($3 / 1e9, strcol(2))) nooutput
    done = close_name(0)
    do for [i = 1:words(names):2] {
        set label word(names, i + 1) at first word(names, i) + 0.0, second 1.0 - lanes * lane \
            left offset 0.2, -0.6 font small_font textcolor rgb '#7A3B5E' front
    }
}

# Lines at the failure of the run, and at its beginning if that was earlier.
if (exists("failed") && failed >= 0) {
    set arrow from first failed, graph 0 to first failed, graph 1 nohead linecolor rgb RED linewidth 1.6 front
    set label "failed" at first failed, graph 1 right offset 0, 0.5 font small_font textcolor rgb RED
    if (began < failed) {
        set arrow from first began, graph 0 to first began, graph 1 nohead linecolor rgb RED linewidth 1.6 dashtype '-' front
        set label "began" at first began, graph 1 right offset 0, 0.5 font small_font textcolor rgb RED
    }
}
# The key needs another row.
set bmargin lanes > 2 ? 7.8 : 6.2
