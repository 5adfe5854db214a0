# SPDX-License-Identifier: Apache-2.0
#
# Reads the --help of a program, or of its verb `verb`. Prints rows with tabs:
#
#     verb     NAME  TEXT
#     option   VERB  TEXT  KIND  WORDS  LONG  SHORT
#     operand  VERB  -     KIND  WORDS
#     passes   VERB  OTHER REFUSED
#
# After its operand, a verb that `passes` takes the options of the verb OTHER,
# except those in REFUSED. The variable `metrics` has the names of the metrics.
#
# An empty VERB means the program itself. KIND says what to offer as a value:
#
#     flag     the option takes no value
#     any      nothing
#     file, folder
#     words    the WORDS
#     list     the names that `seedbed list WORDS` prints
#     key      the same with "=" at the end
#     scenario the same as list, and files

BEGIN {
    OFS = "\t"
    subjects["bug"] = "bugs"
    subjects["by"] = "keys"
    subjects["model"] = "models"
}

# Returns KIND and WORDS for a value that the help calls `value`.
function kind(value, otherwise) {
    if (value ~ /\|/ && value !~ /[A-Z]/) {
        gsub(/[][]/, "", value)
        gsub(/\|/, " ", value)
        return "words" OFS value
    }
    if (value ~ /^\[?SCENARIO/) return "scenario" OFS "scenarios"
    if (value ~ /^path\.to\.key=/) return "key" OFS "keys"
    if (value ~ /FILE|PROGRAM/) return "file" OFS
    if (value ~ /DIR|FOLDER|SWEEP/) return "folder" OFS
    return otherwise OFS
}

function print_option(long, short, value) {
    if (seen[long]++) return
    if (long == "metric") value = metrics "|" also
    print "option", verb, text, (long in subjects ? "list" OFS subjects[long] \
        : kind(value, value == "" ? "flag" : "any")), long, short
}

# The head of an entry is like "-s, --seed=N" or "--offset N, --since TIME".
function print_options(    count, word, i, long, short, value) {
    count = split(head, word, /,? /)
    for (i = 1; i <= count; i++) {
        if (word[i] ~ /^--/) {
            if (long != "") {
                print_option(long, short, value)
                short = ""
            }
            long = value = substr(word[i], 3)
            sub(/=.*/, "", long)
            sub(/^[^=]*=?/, "", value)
        } else if (word[i] ~ /^-/) {
            short = substr(word[i], 2)
        } else {
            value = word[i]
        }
    }
    print_option(long, short, value)
}

# Prints the entry that has been read, with the first part of its text.
function end_entry() {
    sub(/^ /, "", text)
    also = match(text, /, or also .*/) ? substr(text, RSTART + 10) : ""
    gsub(/, /, "|", also)
    sub(/(;| \(|\. [A-Z]).*/, "", text)
    if (head ~ /^-/) {
        print_options()
    } else if (head != "" && verb == "") {
        sub(/ .*/, "", head)
        print "verb", head, text
    }
    head = text = ""
}

/^Usage:/ { begun = 1 }
!begun { next }

# The synopsis of a verb, as GLib prints it.
verb != "" && NR == 2 {
    sub(/^[^]]*\] ?/, "")
    if (match($0, /\[[A-Z]+-OPTION/)) {
        other = tolower(substr($0, RSTART + 1, RLENGTH - 8))
    }
    print "operand", verb, "-", kind($0, $0 == "" ? "any" : "file")
    next
}

other != "" && sub(/.*, except /, "") {
    refused = $0
    gsub(/,|\.| and/, "", refused)
    next
}

# A synopsis that names verbs: "seedbed-kv [OPTIONS] add NODE | remove NODE".
/^(Usage:|      ) [a-z-]+ \[OPTIONS\] [a-z]/ {
    for (i = 2; i <= NF; i++) {
        if ($(i - 1) == "[OPTIONS]" || $(i - 1) == "|") print "verb", $i, ""
    }
    next
}

/^  [-a-z]/ {
    end_entry()
    count = split(substr($0, 3), column, /   */)
    head = column[1]
    # The arguments of a verb may have a column of their own.
    text = count > 1 ? column[count] : ""
    sub(/^[][A-Z.]+( [][A-Z.]+)* /, head ~ /^-/ ? "&" : "", text)
    next
}

/^   / { $1 = $1; gsub(/\t/, " "); text = text " " $0; next }

{ end_entry() }

END {
    end_entry()
    if (other != "") print "passes", verb, other, refused
    text = "print the help"
    print_option("help", "", "")
    text = "print the version"
    if (verb == "") print_option("version", "", "")
}
