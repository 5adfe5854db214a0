-- SPDX-License-Identifier: Apache-2.0
-- Saves all tables, so that a hook can undo a test's commits. See README.md.
SET session_replication_role = replica; SET lock_timeout = '5s'

SELECT string_agg(format(
    'SELECT %L, %L || quote_nullable(array_agg(_row::text ORDER BY _row::text COLLATE "C")) || %L FROM ONLY %s _row',
    'DELETE FROM ONLY ' || name,
    format('INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM unnest(', name, fields),
    format('::%s[])', name), name), ' UNION ALL ')
FROM (
    SELECT format('%s.%I', relnamespace::regnamespace, relname) AS name, string_agg(quote_ident(attname), ',' ORDER BY attnum) AS fields
    FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
    WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384
        AND c.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
        AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
    GROUP BY 1) tables

RESET session_replication_role; RESET lock_timeout
