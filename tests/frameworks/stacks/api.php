<?php
// SPDX-License-Identifier: Apache-2.0
// Laravel's query builder, and plain PDO.
require 'Illuminate/Database/autoload.php';

$manager = new Illuminate\Database\Capsule\Manager();
$manager->addConnection(['driver' => 'pgsql', 'host' => 'db', 'database' => 'postgres', 'username' => 'postgres']);
$db = $manager->getConnection();
$db->table('t_model')->insert(['id' => 1]); // at t_model
$db->getPdo()->exec('DELETE FROM t_plain'); // at t_plain
