# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154  # command.sh sets the variables
# Installs packages, and runs a suite against PostgreSQL.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
: "${FRAMEWORKS:=$PWD/packages}"

# PACKAGE...
need_debian() {
    dpkg -s "$@" >/dev/null 2>&1 || (cd "$srcdir" && ./autogen.sh setup "$@")
}

# NAME PACKAGE...: these two install into $FRAMEWORKS/NAME, unless that is there.
need_pip() {
    into=$FRAMEWORKS/$1 && shift
    [ ! -d "$into" ] || return 0
    python3 -m pip --version >/dev/null || need_debian python3-pip
    python3 -m pip install --quiet --target "$into" "$@"
}

need_npm() {
    into=$FRAMEWORKS/$1 && shift
    command -v npm >/dev/null || need_debian npm
    [ -d "$into" ] || npm install --silent --ignore-scripts --prefix "$into" "$@"
}

# Simulated programs get this shell's Python, Node.js, Java and Maven: sets their
# $path, and the list of $runtimes that they must see.
find_runtimes() {
    path=/usr/sbin:/usr/bin:/sbin:/bin runtimes=
    for tool in "$(python3 -c 'import sys; print(sys.executable)')" node java mvn; do
        tool=$(realpath -q "$(command -v "$tool")") || continue
        case $tool in
        /usr/bin/* | /usr/share/*) continue ;;
        */node) runtimes="$runtimes, $tool" ;;
        *) runtimes="$runtimes, ${tool%/bin/*}" ;;
        esac
        path=${tool%/*}:$path
    done
}

# COMMAND [KEYS]: writes s.yaml, whose client runs COMMAND in a copy of the
# folder app, and sees $FRAMEWORKS. KEYS are more keys of the client. The host
# db has the user and the database postgres, without a password.
with_postgres() {
    mkdir -p "$FRAMEWORKS"
    find_runtimes
    cat >s.yaml <<END
duration: 30 min
end_when: [clients]
nodes:
  groups:
    - name: db
      count: 1
      variables: {PATH: "$(printf %s: /usr/lib/postgresql/*/bin)/usr/bin:/bin"}
      log: {ready: ready to accept connections}
      command: |
        initdb -D data -U postgres -E UTF8 --auth trust --no-sync >/dev/null
        echo host all all all trust >>data/pg_hba.conf
        exec postgres -D data -k /tmp -h '*' -F -c autovacuum=off
clients:
  - command: |
      cd app && $1
    after_ready: true
    copy: [app]
    user: root
    lend: [$FRAMEWORKS$runtimes]
    variables:
      PATH: $path
    ${2:-}
END
}

# STATUS [OPTION]...: runs `seedbed test` on s.yaml. A suite that must pass gets
# all experiments, and another one only `experiment`.
experiment=faults
tested() {
    code=$1 && shift
    [ "$code" = 0 ] || set -- "$@" --set "experiments={default: off, $experiment: on}"
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --restart --out out "$@"
    sed '/^page/,$d' "$folder/stdout"
}

# ROUTE...: only a request that was sent again shows that a retry cannot repair it.
half_done() {
    for route; do
        [ "$(sqlite3 out/results.sqlite "SELECT count(*) > 0 FROM try_symptoms
            WHERE class = 'half-done' AND route LIKE '%$route'")" = 1 ] ||
            fail "$route is not half done: $(cat "$folder/stdout")"
    done
    says 409
}

# [PREFIX]...: runs s.yaml with the variable RACES. PREFIX/racy reads and then
# inserts. PREFIX/locked takes a lock first, as both do if they are FIXED.
# They must not look up their whole names, or those would be slugs of one route.
races() {
    echo 'export RACES=1' >app/variables
    sed -i 's,cd app,&; . ./variables,' s.yaml
    experiment=twins
    tested 1
    experiment=faults
    [ $# -gt 0 ] || set -- ''
    for prefix; do
        says "^BUG +POST $prefix/racy twice at once"
        [ "$(tries_of "$prefix/locked")" -gt 0 ] || fail "no race was tried at $prefix/locked"
    done
    says " $# bugs?, 0 suspects"
    set -- out/findings/twins-*
    expect 0 "$seedbed" replay "$1"
    says '^the same'
    echo 'export FIXED=1' >>app/variables
    expect 0 "$seedbed" retest "$1"
}

# ROUTE: prints how many of its tries count.
tries_of() {
    sqlite3 out/results.sqlite "SELECT count(*) FROM request_tries JOIN requests USING (request)
        WHERE test_request = 'POST $1' AND outcome <> 'missed'"
}
