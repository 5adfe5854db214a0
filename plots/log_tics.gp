# SPDX-License-Identifier: Apache-2.0
# Sets `log_tics`, the tics of a logarithmic axis from `low` to `high`. Numbers 1,
# 2 and 5 of each decade, or only 1 if there are many decades. The numbers that
# gnuplot 6 chooses may overlap. Set `narrow` for a short axis.
few = high / low < (exists("narrow") && narrow ? 100 : 1000)
log_tics = ""
do for [power = int(floor(log10(low))):int(ceil(log10(high)))] {
    do for [digit = 1:9] {
        place = digit * 10.0 ** power
        log_tics = log_tics . (log_tics eq "" ? "(" : ", ") . \
            (digit == 1 || (few && (digit == 2 || digit == 5)) ? \
                sprintf("'%g' %g", place, place) : sprintf("'' %g 1", place))
    }
}
log_tics = log_tics . ")"
