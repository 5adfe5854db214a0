# SPDX-License-Identifier: Apache-2.0
# Compares the cases that Linux printed with those in the second file. Words
# must be equal, and numbers within a factor of 2. Times below 0.25 s are equal.
function agree(real, other,    a, b, count, i, x, y) {
    count = split(real, a)
    if (count != split(other, b)) return 0
    for (i = 1; i <= count; i++) {
        if (a[i] == b[i]) continue
        if (a[i] b[i] !~ /^[0-9.]+$/) return 0
        x = a[i] < 0.25 ? 0.25 : a[i]
        y = b[i] < 0.25 ? 0.25 : b[i]
        if (x > 2 * y || y > 2 * x) return 0
    }
    return 1
}
!sub(/^(.* )?case /, "") { next }
!($1 in real) && !($1 in other) { names[++total] = $1 }
FILENAME == ARGV[1] { real[$1] = $0; next }
{ other[$1] = $0 }
END {
    for (n = 1; n <= total; n++) {
        if (agree(real[names[n]], other[names[n]])) good++
        else printf "Linux:   %s\nSeedbed: %s\n", real[names[n]], other[names[n]]
    }
    printf "%d of %d cases agree\n", good, total
    exit total == 0 || good < total
}
