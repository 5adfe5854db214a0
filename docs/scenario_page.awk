# SPDX-License-Identifier: Apache-2.0
#
# Writes docs/reference/seedbed-scenario.5.md from the roff that the program prints.
# Fails if the roff has a request that this script does not know.
#
#     seedbed list keys --man | awk -f docs/scenario_page.awk

# Returns a line without the escapes of roff.
function plain(s,    out, code) {
    while (match(s, /\\(\(dq|[-e&])/)) {
        code = substr(s, RSTART + 1, 1)
        out = out substr(s, 1, RSTART - 1) \
            (code == "(" ? "\"" : code == "e" ? "\\" : code == "-" ? "-" : "")
        s = substr(s, RSTART + RLENGTH)
    }
    return out s
}

# Returns a word as Markdown: a link for a page of Seedbed, code for an option or a
# name, and otherwise the word with a backslash before each special character.
function word(s,    before, after, page) {
    if (match(s, /^[("]+/)) {
        before = substr(s, 1, RLENGTH)
        s = substr(s, RLENGTH + 1)
    }
    if (match(s, /^seedbed[a-z-]*\([1-7]\)/)) {
        page = substr(s, 1, RLENGTH - 3) "." substr(s, RLENGTH - 1, 1) ".md"
        return before "[" substr(s, 1, RLENGTH) "](" page ")" substr(s, RLENGTH + 1)
    }
    if (match(s, /[)".,;:]+$/)) {
        after = substr(s, RSTART)
        s = substr(s, 1, RSTART - 1)
    }
    if (s ~ /^docs\/.*\.md$/) {
        return before "[" s "](.." substr(s, 5) ")" after
    }
    if (s ~ /^--[a-z]|[_$]|[a-z]([a-z]\.[a-z]|=)|\[\]\./ && s !~ /['(]/) {
        return before "`" s "`" after
    }
    gsub(/[*_\\]/, "\\\\&", s)
    if (s ~ /<[A-Za-z\/]/) {
        gsub(/</, "\\\\&", s)
    }
    return before s after
}

# Returns a line of text as Markdown. Text between backquotes is code already.
function text(s,    parts, part, words, count, out, i, j) {
    parts = split(plain(s), part, "`")
    for (i = 1; i <= parts; i++) {
        if (i % 2 == 0) {
            out = out "`" part[i] "`"
            continue
        }
        count = split(part[i], words, / /)
        for (j = 1; j <= count; j++) {
            out = out (j > 1 ? " " : "") word(words[j])
        }
    }
    return out
}

# Prints a heading if a key begins a new topic. Returns the anchor of the key.
function begin_key(key,    top) {
    gsub(/\[\]/, "", key)
    top = key
    sub(/\..*/, "", top)
    if (top != topic && top ~ /^(nodes|network|disk|clients|faults|expect|buggify|question)$/) {
        print "\n### Keys of " (top == "buggify" ? "the search" : top)
    }
    topic = top
    return "<a id=\"" key "\"></a>"
}

BEGIN {
    print "# seedbed-scenario(5)\n"
    print "<!-- Do not edit: `make update-reference` writes this page. -->"
}

/^\.(TH|nh|nr|ad)/ { next }
/^\.SH / { section = plain(substr($0, 5)); print "\n## " section; indent = ""; gap = "\n"; next }
/^\.PP$/ { indent = ""; gap = "\n"; next }
/^\.TP$/ { indent = "  "; gap = ""; next }
/^\.B "/ {
    term = plain(substr($0, 5, length($0) - 5))
    anchor = section == "KEYS" ? begin_key(term) : ""
    print "\n- " anchor "`" term "`\\"
    next
}
/^\.BR / { $0 = $2 $3 }
# A key that only refers to another one needs no example of its own.
/^(With exec, a|A)s nodes\.[a-z_.]*$/ { refers = 1 }
refers && /^\.EX$/, /^\.EE$/ { refers = 0; next }
/^\.EX$/ { print "\n" indent "```yaml"; example = 1; next }
/^\.EE$/ { print indent "```"; example = 0; gap = "\n"; next }
/^\./ { print "scenario_page.awk: unknown request: " $0 >"/dev/stderr"; exit 1 }
example { print indent plain($0); next }
{ print gap indent text($0); gap = "" }
