#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each program in programs/ prints the same on real Linux and in the simulator,
# in whatever order its threads run, from an image, and across a snapshot.
# Arguments name some of them.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# Writes real.txt. A busy machine can disturb a run, so two in a row must agree.
run_on_linux() {
    : >real.txt
    for try in $(seq 10); do
        mv real.txt earlier.txt
        mkdir "real-$family-$try"
        (cd "real-$family-$try" && "../$family" </dev/null 3>/dev/null 2>&1 | cat) >real.txt
        ! cmp -s earlier.txt real.txt || return 0
    done
    fail "$family does not repeat on real Linux"
}

# options: the run prints what real Linux did.
prints_alike() {
    run 0 "$@"
    sed 's/^[^|]*| \{0,1\}//' run/output.txt | diff real.txt - ||
        fail "$family differs with $*: < real, > simulated"
}

# parts: takes a snapshot between each two parts of the last run's output. The
# second seed continues from it after the changes of the first were undone.
across_snapshots() {
    for part in $(seq $(($1 - 1))); do
        at=$(sed -n "$(($(wc -l <real.txt) * part / $1))s/^\[ *\([0-9.]*\).*/\1/p" run/output.txt)
        expect 0 "$seedbed" sweep s.yaml --seeds 1..2 --jobs 1 --no-out \
            --set "name=$family" --set "shared_start.until=$at s"
        says 'saved the start of 1 of 2 runs'
        says 'run twice .* always with the same digest'
    done
}

# The image has this machine's shell and libraries, which real.txt was made with.
tools='/bin/sh /bin/mkdir /bin/cat /bin/true /bin/echo /bin/sleep'
{
    # shellcheck disable=SC2086  # several words
    for file in $tools $(ldd $tools | grep -o '/[^ ]*\.so[^ ]*' | sort -u); do
        echo "c 755 0 ${file#/} $file"
    done
    printf '%s\n' 'd 755 1000 home/node' 'd 1777 0 tmp'
} >entries
export XDG_CACHE_HOME="$folder/cache"

[ $# -gt 0 ] || set -- "$srcdir"/tests/sim/linux/programs/*.c
for source; do
    family=$(basename "$source" .c)
    compile "$srcdir/tests/sim/linux/programs/$family.c" "$family"
    echo "c 755 0 home/node/$family $family" >>entries
done
python3 "$srcdir/tests/sim/linux/make_image.py" docker all.tar all:1 \
    '{"User": "1000:1000", "WorkingDir": "/home/node", "Env": ["HOME=/home/node"]}' \
    <entries >/dev/null

for source; do
    family=$(basename "$source" .c)
    run_on_linux
    [ "$(wc -l <real.txt)" -ge 10 ] || fail "$family says little: $(cat real.txt)"
    cat >s.yaml <<END
duration: 60 s
nodes: {count: 1, command: sleep 100}
clients: [{command: mkdir here; cd here; ~/$family 2>&1, share: [$family]}]
END
    for seed in $(seq "$(sample_or_all 2 30)"); do
        prints_alike --seed "$seed"
    done
    for seed in $(seq "$(sample_or_all 1 5)"); do
        prints_alike --seed "$seed" --set clients.0.image=all.tar --set clients.0.share=null
    done

    # A sweep keeps no output, so the client compares it. The first run shows
    # when the shared start prints each line.
    sed -i 's,2>&1,& | tee ~/got; diff ~/real.txt ~/got,; s/share: \[/&real.txt, /' s.yaml
    prints_alike --set shared_start.until=59s
    across_snapshots "$(sample_or_all 2 10)"
done
