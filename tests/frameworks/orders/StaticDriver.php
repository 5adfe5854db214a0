<?php // SPDX-License-Identifier: Apache-2.0
// A stand-in for the driver of DAMA 8, which Debian lacks. It has the places that the hook changes.

namespace DAMA\DoctrineTestBundle\Doctrine\DBAL;

use Doctrine\DBAL\Driver;

final class StaticDriver extends Driver\Middleware\AbstractDriverMiddleware
{
    private static array $shared = [];

    public function connect(array $params): Driver\Connection
    {
        $key = $params['dama.connection_key'];
        (self::$shared[$key] ??= parent::connect($params))->exec('BEGIN');
        return self::$shared[$key];
    }

    public static function rollBack(): void
    {
        array_map(fn ($one) => $one->exec('ROLLBACK'), self::$shared);
    }

    public static function beginTransaction(): void
    {
    }

    public static function setKeepStaticConnections(bool $keep): void
    {
    }
}
