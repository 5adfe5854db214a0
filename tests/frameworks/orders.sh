# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154  # command.sh sets the variables
# Tests the application in the folder orders, which exists for several frameworks.
# POST /orders writes two rows, without a transaction unless FIXED is set.
# Its two tests are the same, and are rolled back. The second fails if the first leaves a change.
. "${srcdir:-.}/tests/frameworks/common.sh"
cp -r "$srcdir/tests/frameworks/orders" app
need_debian jq

# COMMAND: writes s.yaml. The database is MariaDB if COMMAND begins with DB=mysql.
orders() {
    echo "== $1"
    case $1 in
    DB=mysql*)
        need_debian mariadb-server
        with_postgres "mysql -h db -u postgres postgres <schema.sql && $1"
        sed -i '/pg_hba/d; s/ready to accept/ready for/; s/{PATH: [^}]*}/{MYSQL_DATABASE: postgres}/
            s,initdb .*,mariadb-install-db --no-defaults --datadir=$PWD/data --skip-test-db >/dev/null; mkdir data/postgres,
            s,exec postgres .*,exec /usr/sbin/mariadbd --no-defaults --datadir=$PWD/data --socket=/tmp/s --skip-grant-tables,' s.yaml
        ;;
    *) with_postgres "$(printf '%s\n' /usr/lib/postgresql/*/bin/psql | tail -n 1) -qh db -U postgres -f schema.sql && $1" ;;
    esac
}

# COMMAND: this is a bug only if the repeated request is refused, and a GET shows the damage.
finds() {
    orders "$1"
    tested 1
    says '^BUG +POST /orders'
    says 409
    jq -r '.findings[0].source | (.text / "\n")[.line - .first_line]' out/summary.json | grep -i insert ||
        fail "the line is not the handler's"
    says_not 'only with|aside|SUSPECT'
    ls -d out/findings/half-done-*
}

# COMMAND
finds_and_fixes() {
    finds "$1"
    tested 0 --strict --set clients.0.variables.FIXED=1
}

# COMMAND REASON: without the hook nothing is judged, so there is no verdict.
steps_aside() {
    orders "$1"
    tested 2
    says "$2"
}
