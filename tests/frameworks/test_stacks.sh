#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Usage: test_stacks.sh [RUNTIME]...
# In the folder stacks, a comment "at t_NAME" marks the line that each statement
# with that table must get. After "no t_NAME", it must get none.
set -eu
. "${srcdir:-.}/tests/frameworks/common.sh"
make -s -C "$build" tests/sim/seedbed_test/tries/ask_stacks tests/sim/seedbed_test/tries/seedbed-linux
cp -R "$srcdir/tests/frameworks/stacks" app
chmod -R u+w app
need_debian curl

# FILE COMMAND [SHARED]: the command serves port 8080.
check() {
    tables=$(grep -oE '\bt_[a-z]+' "app/$1" | sort -u)
    for table in $tables; do echo "CREATE TABLE $table (id int);"; done >app/schema.sql
    with_postgres 'psql -qh db -U postgres -f schema.sql && sleep 3 && curl -fsS -d "" api:8080/'
    sed -i /lend:/d s.yaml
    sed -i "/^clients:/i\\    - {name: api, count: 1, copy: [app], share: [${3:-}], command: 'cd app; $2'}" s.yaml
    sed -i "/^clients:/i\\    - {name: web, count: 1, command: python3 -m http.server 8080}" s.yaml
    "$build/tests/sim/seedbed_test/tries/ask_stacks" s.yaml '^POST.*\bt_' >found ||
        fail "$1: $(tail -1 found; "$seedbed" run s.yaml --out run; tail -40 run/output.txt)"
    for table in $tables; do
        wanted=$(grep -n "at $table\$" "app/$1" | sed "s,:.*,),; s,^, (app/$1:,")
        grep -E "^[^{]*\\b$table\\b" found >own || fail "$1: nothing has used $table"
        [ "$(cut -f2 own | sort -u)" = "$wanted" ] ||
            fail "$table is not at$wanted: $(cut -f1,2 found; cat own)"
    done
}

[ $# -gt 0 ] || set -- python node go jvm ruby php
for runtime; do
    case $runtime in
    python)
        need_pip stacks-python 'sqlalchemy[asyncio]' psycopg2-binary asyncpg gevent uvloop
        find_runtimes
        check api.py "PATH=$path PYTHONPATH=$FRAMEWORKS/stacks-python python3 api.py" \
            "$FRAMEWORKS/stacks-python$runtimes"
        ;;
    node)
        # The hooks of later versions of kareem have no next().
        need_npm stacks-node pg sequelize knex kareem@2 express typescript
        modules=$FRAMEWORKS/stacks-node/node_modules node=$(realpath "$(command -v node)")
        "$modules/.bin/tsc" --noCheck --sourceMap --target es2022 --outDir app/dist app/api.ts
        check api.ts "NODE_PATH=$modules $node dist/api.js" "$node, $modules"
        "$modules/.bin/tsc" --noCheck --inlineSourceMap --target es2016 --outDir app/dist app/api.ts
        check api.ts "rm api.ts; NODE_PATH=$modules $node dist/api.js" "$node, $modules"
        ;;
    go)
        command -v go >/dev/null || need_debian golang-go
        (cd app && go mod init shop && go get gorm.io/gorm gorm.io/driver/postgres &&
            CGO_ENABLED=0 go build -buildvcs=false -trimpath -ldflags '-s -w' -o api .)
        check api.go ./api
        ;;
    jvm)
        need_debian libpostgresql-jdbc-java
        command -v javac >/dev/null || need_debian default-jdk-headless
        javac -d app app/Api.java
        java=$(realpath "$(command -v java)")
        check Api.java "$java -Xmx64m -cp .:/usr/share/java/postgresql.jar shop.Api" "${java%/bin/*}"
        ;;
    ruby)
        need_debian ruby-activerecord ruby-pg
        check api.rb 'ruby api.rb'
        ;;
    php)
        need_debian php-cli php-pgsql php-illuminate-database
        check api.php 'php -S 0.0.0.0:8080 api.php' /etc/php
        ;;
    *) fail "unknown runtime $runtime" ;;
    esac
done
