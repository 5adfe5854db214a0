# shellcheck shell=sh disable=SC2154  # store_client.c sets the variables
# SPDX-License-Identifier: Apache-2.0
# One statement counts all tables, and makes a second that reads those with rows.
# Names and values are joined as bytes, whatever their collation.
choose mariadb mysql
first MARIADB_DATABASE MYSQL_DATABASE
main=$value user=root
# First as root, then as the application's user; each by the Unix socket, then by TCP.
if [ "$attempt" -lt 2 ]; then
    first MARIADB_ROOT_USER MYSQL_ROOT_USER && user=$value
    first MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD MYSQL_PWD
else
    first MARIADB_USER MYSQL_USER && user=$value
    first MARIADB_PASSWORD MYSQL_PASSWORD
fi
[ $((attempt % 2)) = 0 ] || set -- -h 127.0.0.1 ${port:+-P "$port"}
case $main in *[\'\\]*) main= ;; esac
own="table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"
column="'\`', REPLACE(column_name, '\`', '\`\`'), '\`'"
null="IF(HEX(LEFT(column_name, 4)) = HEX('last'), '''TIME''', '''NULL''')"
field="IF(data_type LIKE '%time%', CONCAT('IF(', $column, ' IS NULL,', $null, ',CONCAT_WS(''+'',''TIME'',
  CONCAT(NULLIF(GREATEST((TO_SECONDS(', $column, ') - TO_SECONDS(19700101) - $origin) DIV 86400, 1), 1), '' days'')))'),
  CONCAT('IFNULL(CAST(', $column, ' AS BINARY),', $null, ')'))"
order="ORDER BY column_key <> 'PRI', ordinal_position SEPARATOR ''"
# MySQL 5 cannot replace a pattern, and MySQL 8 gives up on a long text.
masked="IF(@@version LIKE '5.%', $field, CONCAT('IF(LENGTH(', $field, ') BETWEEN 10 AND 20000,
  CAST(REGEXP_REPLACE(CONVERT(', $field, ' USING latin1),@times,''TIME'') AS BINARY),', $field, ')'))"
# These go around what a table's count selects. Its stamp is a checksum of its rows.
stamp="'CONCAT(''0.'', LEFT(MD5(CONCAT_WS(''.'', $host, COUNT(*), SUM(CRC32(CONCAT(', name, fields, '))))), 12))'"
before="''" after="')'"
if [ -z "$known" ]; then
    after="', CONCAT(''CONCAT(0x1f,', name, ',0x1f,''''stamp'''',0x1f,'''''', ', $stamp, ', '''''')''))'"
elif [ "$known" != ' ' ]; then
    before="'IF(INSTR(@known, ', $stamp, '), CONCAT(''''''same '', ', $stamp, ', ''''''''), '" after="'))'"
fi
MYSQL_PWD=$value exec "$client" -u "$user" "$@" -BNn --default-character-set=utf8mb4 -e "SELECT 'begin';
SET sql_mode = '', group_concat_max_len = 16000000, lock_wait_timeout = 1, @known = BINARY '$known', @times = _latin1'$times';
SELECT GROUP_CONCAT(HEX(table_schema), '.', HEX(table_name)) INTO @views
  FROM information_schema.tables WHERE $own AND table_type IN ('VIEW', 'SEQUENCE');
SELECT GROUP_CONCAT(' UNION ALL SELECT ', $before, 'CONCAT_WS('' UNION ALL SELECT '', IF(COUNT(*) > $most, NULL, 0x',
  HEX(CONCAT('CONCAT(', name, fields, ')', source)), '), IF(COUNT(*) <= $most / 2, NULL, 0x',
  HEX(CONCAT('CONCAT(0x1f,', name, ',0x1f,COUNT(*)', sums, ')', source)), ')', $after, source, ' HAVING COUNT(*) > 0' SEPARATOR '')
INTO @tables FROM (
  SELECT CONCAT('0x', HEX(CONCAT_WS('.', NULLIF(MIN(table_schema), '$main'), MIN(table_name)))) name,
    CONCAT(' FROM \`', REPLACE(MIN(table_schema), '\`', '\`\`'), '\`.\`', REPLACE(MIN(table_name), '\`', '\`\`'), '\`') source,
    GROUP_CONCAT(',0x1f', HEX(column_name), '3d,REPLACE(', $field, ',0x1f,''^_'')' $order) fields,
    GROUP_CONCAT(',0x1f', HEX(column_name), '3d,SUM(CRC32(', $masked, '))' $order) sums
  FROM information_schema.columns WHERE $own
    AND NOT FIND_IN_SET(CONCAT(HEX(table_schema), '.', HEX(table_name)), IFNULL(@views, ''))
  GROUP BY HEX(table_schema), HEX(table_name)) t;
SET @tables = CONCAT('SELECT GROUP_CONCAT(''SELECT '', s SEPARATOR '' UNION ALL '') INTO @rows
  FROM (SELECT ''1 FROM DUAL WHERE 0'' s', IFNULL(@tables, ''), ') t');
PREPARE s FROM @tables; EXECUTE s;
SET @rows = CONVERT(@rows USING utf8mb4);
PREPARE s FROM @rows; EXECUTE s; SELECT 'end'"
