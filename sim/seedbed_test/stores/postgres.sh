# shellcheck shell=sh disable=SC2154  # store_client.c sets the variables
# SPDX-License-Identifier: Apache-2.0
# One psql reads all databases. Debian's /usr/bin/psql would start Perl first.
choose /usr/lib/postgresql/*/bin/psql psql
first POSTGRES_USER POSTGRESQL_USERNAME POSTGRESQL_USER POSTGRES_USERNAME PGUSER
export PGUSER="${value:-postgres}"
first POSTGRES_PASSWORD POSTGRESQL_PASSWORD PGPASSWORD
export PGPASSWORD="$value"
first POSTGRES_DB POSTGRESQL_DATABASE POSTGRES_DATABASE PGDATABASE
main=${value:-$PGUSER}
first POSTGRESQL_POSTGRES_PASSWORD POSTGRES_POSTGRES_PASSWORD && PGUSER=postgres PGPASSWORD=$value
export PGPORT="${port:-${POSTGRESQL_PORT_NUMBER:-$PGPORT}}" PGSSLMODE=allow PGGSSENCMODE=disable \
    PGCLIENTENCODING=SQL_ASCII LC_ALL=C PGOPTIONS='-c lock_timeout=1s -c row_security=off -c DateStyle=ISO'
# First the Unix socket, then TCP, then with the name of the system's user.
[ "$attempt" = 0 ] || export PGHOST=127.0.0.1
[ "$attempt" != 2 ] || unset PGUSER

# A partitioned table is read as a whole, unless the user names one of its partitions.
title="concat_ws('.', nullif(current_database(), :'main'), nullif(nspname, 'public'), relname)"
source="concat(CASE WHEN relkind <> 'p' THEN 'ONLY ' END, c.oid::regclass)"
partitions="WITH RECURSIVE tree(root, part) AS (SELECT inhparent, inhrelid FROM pg_inherits JOIN pg_class c ON c.oid = inhparent
    WHERE relkind = 'p' UNION ALL SELECT root, inhrelid FROM tree JOIN pg_inherits ON inhparent = part),
  whole AS (SELECT * FROM tree WHERE root NOT IN (SELECT root FROM tree, pg_class c, pg_namespace n WHERE c.oid = part
    AND n.oid = relnamespace AND (relkind = 'f' OR $title LIKE ANY (string_to_array(translate(:'named', '*#?,' || chr(92), '%%_ _'), ' ')))))"
# Makes the end of a query for the stamp of table c. A write gives its row another transaction number.
stamp="format('concat(%s, ''.'', left(md5(concat(%L, count(*), ''.'', sum(age(xmin)) - count(*) * age(''3''::xid))), 12)) FROM %s',
  c.oid, concat_ws('.', $host, current_database(), c.xmin, ARRAY(SELECT xmin FROM pg_attribute WHERE attrelid = c.oid ORDER BY attnum)),
  $source)"
stamps="''" same=
if [ -z "$known" ]; then
    stamps="format('COPY (SELECT '''', %L, ''stamp'', %s) TO STDOUT;', title, $stamp)"
elif [ "$known" != ' ' ]; then
    same="SELECT concat('SELECT ''0''', string_agg(' UNION ALL SELECT ' || $stamp, '')) AS stamps
      FROM pg_class c WHERE oid = ANY (string_to_array(regexp_replace(trim(:'known'), '[.][^ ]*', '', 'g'), ' ')::oid[])
        AND relkind IN ('r', 'm', 'p') AND relpersistence <> 't' \\gset \\\\
      SELECT concat(' ', string_agg(s, ' ')) AS same FROM (SELECT s FROM (:stamps) t(s) OFFSET 0) t
        WHERE strpos(:'known', ' ' || s || ' ') > 0 \\gset \\\\ \\echo same :same \\\\"
fi
# Makes a statement for each table that has a page. Only large ones are counted: a row takes at least 28 bytes.
tables="$partitions SELECT $stamps || (SELECT format(CASE WHEN relkind <> 'p' AND pg_relation_size(c.oid) < $most / 2 * 28
    THEN 'COPY (SELECT %L, %s FROM %s) TO STDOUT'
    ELSE 'COPY (SELECT %L, %s FROM %s WHERE NOT EXISTS (SELECT FROM %3\$s OFFSET $most)) TO STDOUT;
      COPY (SELECT '''', %1\$L, count(*) %4\$s FROM %3\$s
        WHERE EXISTS (SELECT FROM %3\$s OFFSET $most / 2) HAVING count(*) > 0) TO STDOUT' END,
  title, coalesce(string_agg(format('concat(%L, %s)', name, value), ','), ''''''), $source,
  string_agg(format(', concat(%L, sum(hashtext(CASE WHEN octet_length(%s) > 9 AND %2\$s ~ ''[0-9]{10}|:[0-9]{2}''
    THEN regexp_replace(%2\$s, ''$times'', ''TIME'', ''g'') ELSE %2\$s END)))', name, value || ' COLLATE \"C\"'), ''))
  FROM (SELECT attname || '=' AS name, format(CASE WHEN atttypid IN (1083, 1114, 1184, 1266) -- the types of times
        THEN 'CASE WHEN %I IS NULL THEN %L ELSE concat(''TIME'',
          ''+'' || nullif(greatest(floor((date_part(''epoch'', %1\$I) - $origin) / 86400), 1), 1) || '' days'') END'
        ELSE 'coalesce(%I::text, %L)' END,
      attname, CASE WHEN attname LIKE 'last%' THEN 'TIME' ELSE 'NULL' END) AS value
    FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
    ORDER BY attnum <> ALL ((SELECT indkey FROM pg_index WHERE indrelid = c.oid AND indisprimary)::int2[]), attnum) a)
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, LATERAL (SELECT $title AS title) t
WHERE CASE WHEN c.oid >= 12000 AND nspname NOT IN ('pg_catalog', 'information_schema')
  AND relkind IN ('r', 'm', 'p') AND relpersistence <> 't' AND strpos(:'same', ' ' || c.oid || '.') = 0
  THEN (pg_relation_size(c.oid) > 0 OR c.oid IN (SELECT root FROM whole)) AND c.oid NOT IN (SELECT part FROM whole)
  AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e') END"
exec "$client" -XqAtw -d postgres -v ON_ERROR_STOP=1 -v main="$main" -v known="$known" -v named="$named" -v same= \
    -v read="BEGIN ISOLATION LEVEL REPEATABLE READ; $same $tables \\gexec \\\\ COMMIT;" <<'END'
\echo begin
:read
SELECT coalesce(string_agg('\c postgresql:///' ||
    regexp_replace(encode(textsend(datname), 'hex'), '..', '%\&', 'g') || ' \\ :read ', ''), '') AS others
  FROM pg_database WHERE datallowconn AND NOT datistemplate AND datname <> 'postgres' \gset
:others
\echo end
END
