# SPDX-License-Identifier: Apache-2.0
#
# Starts SHELL on a terminal, and types SETUP. Then types each line of standard
# input and a tab, and prints what the shell has made of the line.
#
#     zsh -f press_tab.zsh SHELL SETUP
zmodload zsh/zpty

# Types $1, and waits until the shell has carried it out.
enter() {
    zpty -w -n shell "$1; echo END\$((1 + 1))"$'\n'
    zpty -r shell answer '*END2*' || exit 1
}

lines=("${(@f)$(cat)}")
result=$(mktemp)
zpty shell "TERM=vt100 INPUTRC=/dev/null HISTFILE= $1"
enter "$2"
for line in $lines; do
    # Control-A and control-E go to the start and the end of the line.
    enter "$line"$'\t\001echo \005 >>'$result
done
zpty -d shell
cat $result
rm $result
