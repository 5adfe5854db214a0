# SPDX-License-Identifier: Apache-2.0
# Shared by the pictures over many seeds: style.gp, with larger texts for slides.
picture_title = about = ""
# A PNG has twice as many pixels each way.
png_scale = 2
# The further lines of a long title move everything down.
heading = fold(heading, 78)
lowered = 28 * larger(height_of(heading) - 1, 0)
picture_height = picture_height + lowered
load scripts . "/style.gp"
unset title
# Points of the svg terminal are larger.
mark = format eq "svg" ? 0.75 : 2.0
x_at(pixels) = pixels / 900.0
y_at(pixels) = 1 - (pixels + lowered) / (1.0 * picture_height)
fitted(text, points) = font_of(width_of(text) * points > 1120 ? larger(8, 1120 / width_of(text)) : points)
set label heading at screen 0.5, screen y_at(22 - lowered) center font fitted(heading, 17) textcolor rgb INK
set label subtitle at screen 0.5, screen y_at(48) center font fitted(subtitle, 11) textcolor rgb "#555555"
# Each line has other dashes, so that the lines below it show through.
dash = format eq "svg" ? 0.6 : 1.0
set dashtype 2 (16 * dash, 8 * dash)
set dashtype 3 (5 * dash, 8 * dash)
set dashtype 4 (16 * dash, 6 * dash, 2 * dash, 6 * dash)
set dashtype 5 (10 * dash, 14 * dash)
set dashtype 6 (26 * dash, 5 * dash)
dashes(line) = line == 1 ? 1 : (line - 2) % 5 + 2
shape(line) = int(word("7 5 13 11 15 9", (line - 1) % 6 + 1))
