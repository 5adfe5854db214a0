# SPDX-License-Identifier: Apache-2.0
#
# Turns a Markdown page into a script for bash that runs its commands and
# compares their output. README.md explains the marks. The script needs the
# functions begin_block, end_block and shows of test_docs.sh.

function refuse(what) {
    print FILENAME ":" FNR ": " what >"/dev/stderr"
    refused = 1
    exit 1
}

function quoted(text) {
    gsub(/'/, "'\\''", text)
    return "'" text "'"
}

!inside && /^<!-- not run: .* -->$/ { skip = 1; next }
!inside && /^<!-- needs commands -->$/ { skip = unfit = !commands; next }
!inside && /^<!-- exit status [0-9 ]+ -->$/ {
    status = $4
    split($0, mark)
    next
}

!inside && /^```/ {
    inside = 1
    kind = substr($0, 4)
    if (kind == "") {
        refuse("found a block without a language, expected one such as sh or text")
    }
    if (kind == "text" && !ran && !unfit) {
        refuse("found output, but the commands before it are not run")
    }
    if (kind == "sh") {
        ran = !skip
        unfit = unfit && skip
        blocks += ran
    }
    if (kind == "sh" && ran) {
        print "begin_block " FNR
        # A subshell ends at its first failure, and leaves the status.
        print status ? "set +e; (set -e" : "{"
    }
    next
}

inside && /^```$/ {
    if (kind == "sh" && ran) {
        print (status ? ")" : "}") " >\"$said\" 2>&1"
        print "end_block $? " status + 0
    }
    inside = skip = status = prompts = 0
    split("", mark)
    next
}

inside && kind == "console" && !skip && /^\$ / {
    blocks++
    print "begin_block " FNR
    print "set +e; (set -e; " substr($0, 3) "\n) >\"$said\" 2>&1"
    print "end_block $? " mark[4 + prompts++] + 0
    next
}

inside && kind == "sh" && ran
inside && (kind == "text" && ran || prompts) && $0 != "" {
    print "shows " FNR " " quoted($0)
}

END {
    if (!refused && (inside || !blocks)) {
        refuse(inside ? "found a block without an end" : "found no commands to run")
    }
}
