#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Django, Flask and FastAPI: rolled-back tests show a mistake, and its fix passes.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/frameworks/common.sh"
need_pip python django djangorestframework pytest pytest-django 'psycopg[binary]' \
    psycopg2-binary asyncpg pymysql flask flask-sqlalchemy 'sqlalchemy[asyncio]' fastapi httpx celery
python="PYTHONPATH=$FRAMEWORKS/python DJANGO_SETTINGS_MODULE=settings python3"

# TESTS ROUTE...
finds() {
    count=$1 && shift
    tested 1 --strict
    half_done "$@"
    tested 0 --strict --set clients.0.variables.FIXED=1
    says " $count tests passed"
}

[ $# -gt 0 ] || set -- django hashes sqlite mysql rest sqlalchemy django-races sqlalchemy-races harness mails
for part; do
    rm -rf app
    cp -r "$srcdir/tests/frameworks/django" app
    with_postgres "$python -m django test shop"
    case $part in
    django)
        finds 5 /plain /async
        says 'only with .*test_needs_rollback'
        says 'open transaction'
        ;;
    hashes)
        with_postgres "$python -m django test test_hashes"
        tested 0
        says ' 2 tests passed'
        says 'only with .*test_c_cached'
        ;;
    sqlite)
        tested 2 --set clients.0.variables.ENGINE=sqlite3
        says 'the tests use SQLite'
        ;;
    mysql)
        need_debian mariadb-server
        sed -i -e 's/ready to accept/ready for/; /initdb\|pg_hba/d' -e \
            's,exec postgres.*,exec /usr/sbin/mariadbd --no-defaults --datadir=/data --socket=/tmp/s --skip-grant-tables,' s.yaml
        sed -i 's/"NAME": "postgres"/"NAME": "information_schema"/' app/settings.py
        tested 1 --strict --set clients.0.variables.ENGINE=mysql
        half_done /plain /async
        says ' 5 tests passed'
        ;;
    rest)
        with_postgres "$python -m pytest test_rest.py"
        tested 1 --strict
        half_done /rest
        says ' 2 tests passed'
        ;;
    sqlalchemy)
        cp "$srcdir/tests/frameworks/sqlalchemy/test_shop.py" app
        # With this pattern, pytest itself imports Starlette's test client.
        with_postgres "$python -m pytest -p no:django -o python_files=test*.py test_shop.py"
        finds 3 /flask /transport /starlette
        ;;
    harness)
        cp "$srcdir/tests/frameworks/sqlalchemy/test_harness.py" app
        with_postgres "$python -m pytest -p no:django test_harness.py"
        tested 0
        says ' 0 suspects. 2 tests passed'
        says_not 'hooks|open transaction'
        ;;
    mails)
        with_postgres "$python -m django test test_mails"
        experiment='twins: on, faults' && tested 1 && experiment=faults
        says '^BUG +POST /remind twice at once: .* mail arrives 2 times'
        says ' 1 bug, 1 suspect'
        ;;
    django-races)
        with_postgres "$python -m django test test_races"
        races
        ;;
    sqlalchemy-races)
        cp "$srcdir/tests/frameworks/sqlalchemy/test_races.py" app
        with_postgres "$python -m pytest -p no:django test_races.py"
        races /flask /starlette /transport
        ;;
    esac
done
