#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The hook for Laravel and Symfony.
set -eu
. "${srcdir:-.}/tests/frameworks/orders.sh"
need_debian composer php-doctrine-dbal php-laravel-framework php-mysql php-pgsql \
    php-symfony-browser-kit php-symfony-framework-bundle phpunit

finds_and_fixes 'phpunit LaravelTest.php'
sed -i 's/RefreshDatabase;/DatabaseTransactions;/' app/LaravelTest.php
finds 'DB=mysql phpunit LaravelTest.php'
finds_and_fixes 'phpunit SymfonyTest.php'

# The tables come back exactly, whatever their names and types.
cat >app/restore.php <<'END'
<?php
$mysql = getenv('DB');
$pdo = new PDO(($mysql ?: 'pgsql') . ':host=db;dbname=postgres;user=postgres;' . ($mysql ? 'charset=latin1' : ''));
$table = $mysql ? '`o``d d`' : '"o""d %s"';
$pdo->exec("CREATE TABLE $table (" . ($mysql ? 'id int AUTO_INCREMENT KEY, t text CHARSET utf8mb4, b blob, x bit(9)' :
    'id int GENERATED ALWAYS AS IDENTITY, t text, b bytea, x int[]') . ', f float4, d date, j json, g float8 GENERATED ALWAYS AS (f) STORED)');
$pdo->exec("INSERT INTO $table (t, b, x, f, d, j) VALUES (" . ($mysql ? "_utf8mb4 X'f09f8db5275c', 0xff00, 300" : "'''\\?', '\\xff00', '{1,2}'") .
    ", 1.2345678, '2020-02-02', 'null'), ('', '', NULL, NULL, NULL, NULL), (NULL, NULL, NULL, NULL, NULL, NULL); CREATE TABLE unused (n int)");
$read = fn () => array_map(fn ($name) => $pdo->query($mysql ? "CHECKSUM TABLE $name" : "SELECT r::text FROM $name r ORDER BY 1")->fetchAll(),
    [$table, 'unused', 'orders', 'items']);
$before = $read();
Seedbed\Hook::save('test', 'db', fn () => $pdo) || exit(1);
$pdo->exec("DELETE FROM $table; INSERT INTO unused VALUES (1); INSERT INTO orders VALUES ('tea')");
$read() !== $before || exit(2);
Seedbed\Hook::restore();
exit($read() === $before && defined('PREPENDED') ? 0 : 3);
END
echo '<?php const PREPENDED = 1;' >app/prepend.php
echo auto_prepend_file=prepend.php >app/php.ini
for database in DB= DB=mysql; do
    orders "$database php -c php.ini restore.php"
    expect 0 "$seedbed" run s.yaml --no-out --set clients.0.variables.SEEDBED_MARKS=/dev/seedbed-marks
done

# With another version of DAMA, the tests keep their rollback.
sed -i 's/\$key/$other/g' app/StaticDriver.php
steps_aside 'phpunit SymfonyTest.php' 'does not fit this version of DAMA'
