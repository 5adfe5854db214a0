#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The completions have every verb and option, and work in bash, zsh and fish.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
made=$build/completions

# has PROGRAM VERB FILE...: each option in the tables of the FILEs is completed.
has() {
    program=$1
    verb=$2
    shift 2
    (cd "$srcdir" && cat "$@") | sed -nE \
        -e "s/.*\{\"([a-z-]+)\", (0|'.'), 0, .*/\1/p" \
        -e 's/^ *POSTAL_[A-Z]+\("([a-z-]+)".*/\1/p' >options
    [ -s options ] || fail "found no table of options in $*"
    while read -r option; do
        grep -qE -- "${verb:+is $verb.*} -l $option( |\$)" "$made/fish/$program.fish" &&
            grep -qE -- "$verb:-\*.*--${option}[ ']" "$made/bash/$program" &&
            grep -qE -- "--${option}[=[']" "$made/zsh/_$program" ||
            fail "$program $verb --$option is not completed; is it in --help?"
    done <options
}

for verb in $("$seedbed" --help | sed -n 's/^  \([a-z]*\)  .*/\1/p'); do
    case $verb in
    run | verify | sweep) has seedbed "$verb" "sim/cmd/cmd_$verb.c" sim/cmd/command.c ;;
    *) has seedbed "$verb" "sim/cmd/cmd_$verb.c" ;;
    esac
done
has seedbed-kv '' nodes/kv_tool/kv_main.c
has seedbed-cluster '' nodes/cluster_tool/steward_main.c
has seedbed-pub '' nodes/broker_tool/pub_main.c nodes/broker_tool/postal.c
has seedbed-sub '' nodes/broker_tool/sub_main.c nodes/broker_tool/postal.c

library=/usr/share/bash-completion/bash_completion
command -v zsh >/dev/null && command -v fish >/dev/null && [ -e $library ] ||
    exit 77

# What is typed before the tab, and what the shell must add.
cat >samples <<END
seedbed swe|ep
seedbed --vers|ion
seedbed sweep --resu|me
seedbed replay --unt|il
seedbed replay --resu|
seedbed run raft-partit|ion
seedbed run --seed 7 mine.y|aml
seedbed run echo-ring --trace perf|etto
seedbed run echo-ring --capture=pcapn|g
seedbed run echo-ring -i pro|cess
seedbed run echo-ring --seed min|
seedbed run echo-ring --set nodes.coun|t=
seedbed run echo-ring --bug raft-double-v|ote
seedbed run echo-ring --plan mine.y|aml
seedbed replay min|ute/
seedbed check --model cas|-register
seedbed bugs --meas|ure
seedbed list topol|ogies
seedbed-kv --connect unix:x transf|er
seedbed-kv put --sess|ion
seedbed-cluster appr|ove
seedbed-cluster submit --run-t|imeout
seedbed-sub orders --start old|est
seedbed-pub --tls-key mine.y|aml
seedbed-node --config mine.y|aml
mycelium-broker --che|ck
END
mkdir minute
: >mine.yaml
cut -d '|' -f 1 samples >typed
tr -d '|' <samples >expected
export PATH="$build:$PATH" HOME="$folder" SEEDBED_SCENARIOS="$scenarios"
unset XDG_CONFIG_HOME XDG_DATA_HOME

press_tab() {
    timeout 120 zsh -f "$srcdir/tests/packaging/press_tab.zsh" "$@" <typed
}

press_tab 'bash --norc' \
    ". $library; for file in $made/bash/*; do . \$file; done" >bash
# Zsh adds "=" to an option with a value, and removes a last slash again.
press_tab 'zsh -f' "fpath=($made/zsh \$fpath); autoload compinit; compinit -uD;\
 bindkey -e; unsetopt auto_remove_slash" | sed 's/\( --[a-z-]*\)=$/\1/' >zsh
# Fish also offers words that only contain the typed letters.
# shellcheck disable=SC2016
made=$made fish --no-config -c '
    for file in $made/fish/*; source $file; end
    for line in (cat typed)
        set word (string split " " -- $line)[-1]
        set offers (complete -C $line | cut -f 1 | string replace -rf -- "^\Q$word\E" "")
        echo "$line$offers"
    end' >fish
for shell in bash zsh fish; do
    diff expected $shell >difference ||
        fail "$shell: < expected, > found:
$(cat difference)"
done
