# SPDX-License-Identifier: Apache-2.0
#
# Adapts the roff that lowdown writes to a terminal: options become tagged
# paragraphs, tables fit the line, and code is bold and can be pasted.

{ line[NR] = $0 }

# Returns a line of text with visible fonts, and with ASCII hyphens and quotes.
function text(s) {
    gsub(/\\f(C|\(C[RB]|\[C[RB]\])/, "\\fB", s)
    gsub(/-/, "\\-", s)
    gsub(/'/, "\\(aq", s)
    gsub(/`/, "\\(ga", s)
    return s
}

# Returns the tag of a paragraph, with the arguments of options in italics.
function tag(s,    done) {
    while (match(s, /--[a-z-]+ /)) {
        done = done substr(s, 1, RSTART + RLENGTH - 1) "\\fI"
        s = substr(s, RSTART + RLENGTH)
    }
    s = done s
    gsub(/ --/, " \\fB--", s)
    return text(s)
}

# Prints the table that begins in line i, and returns the number of its last line.
# Only the last column is wrapped, and it gets all the room that is left.
function table(i,    format, columns, column) {
    format = line[i + 3]
    columns = split(format, unused, " ")
    sub(/\.$/, "x.", format)
    print ".TS\nnokeep;\n" line[i + 2] "x\n" format
    for (i += 4; line[i] != ".TE"; i++) {
        if (line[i] == "T{" || line[i] == "T}|T{") {
            column++
            printf "%s%s", (column > 1 ? "\t" : ""),
                (column == columns ? "T{\n.ad l\n" : "")
        } else if (line[i] == "T}") {
            print "T}"
            column = 0
        } else {
            printf "%s%s", text(line[i]), (column == columns ? "\n" : "")
        }
    }
    print ".TE"
    return i
}

END {
    for (i = 1; i <= NR; i++) {
        if (line[i] ~ /^\.S[HS]$/) {
            print line[i], text(line[i + 1])
            i += 1 + (line[i + 2] == ".LP")
        } else if (line[i] ~ /^\.IP "\\\(bu"/ && line[i + 2] == ".br") {
            print ".TP 7\n" tag(line[i + 1])
            i += 2
        } else if (line[i + 1] == ".EX" && line[i + 2] == "IN-LIST-ITEM") {
            print ".EX"
            i += 2
        } else if (line[i] == ".TS") {
            if (line[i - 2] !~ /^\.S[HS]$/) {
                print ".PP"
            }
            i = table(i)
        } else {
            print (line[i] ~ /^\./ ? line[i] : text(line[i]))
        }
    }
}
