-- SPDX-License-Identifier: Apache-2.0
-- Saves all tables, so that a hook can undo a test's commits. See README.md.
SET @seedbed_keys = @@foreign_key_checks, @seedbed_mode = @@sql_mode, @seedbed_length = @@group_concat_max_len,
    foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', group_concat_max_len = 1073741824

SELECT GROUP_CONCAT('SELECT ', QUOTE(CONCAT('DELETE FROM ', name)), ', IFNULL(CONCAT(',
    QUOTE(CONCAT('INSERT INTO ', name, ' (', names, ') VALUES ')),
    ', GROUP_CONCAT("(", CONCAT_WS(",", ', literals, '), ")")), "DO 0") FROM ', name SEPARATOR ' UNION ALL ')
FROM (
    SELECT name, GROUP_CONCAT(field ORDER BY place) names, GROUP_CONCAT('CONVERT(', CASE
        WHEN kind REGEXP 'blob|binary|geom|point|line|polygon|vector' THEN CONCAT('CONCAT("UNHEX(", QUOTE(HEX(', field, ')), ")")')
        WHEN kind IN ('bit', 'float') THEN CONCAT('IFNULL(', field, ' + 0, "NULL")')
        ELSE CONCAT('IFNULL(CONCAT("_utf8mb4 X''", HEX(CONVERT(', field, ' USING utf8mb4)), "''"), "NULL")') END,
        ' USING utf8mb4)' ORDER BY place) literals
    FROM (
        SELECT CONCAT('`', REPLACE(table_name, '`', '``'), '`') name, CONCAT('`', REPLACE(column_name, '`', '``'), '`') field,
            data_type kind, ordinal_position place
        FROM information_schema.columns
        WHERE table_schema = DATABASE() AND extra NOT REGEXP '(VIRTUAL|STORED) GENERATED' AND table_name IN (
            SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE')) c
    GROUP BY name) t

SET foreign_key_checks = @seedbed_keys, sql_mode = @seedbed_mode, group_concat_max_len = @seedbed_length
