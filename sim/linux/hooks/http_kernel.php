<?php // SPDX-License-Identifier: Apache-2.0
// Marks the requests of Laravel's and Symfony's tests. An autoloader changes a few lines in each class of PATCHES.

namespace Seedbed;

use PDO;
use Symfony\Component\HttpFoundation\Request;
use Throwable;

final class Hook
{
    private const ROLLBACK = ['laravel', ['/function beginDatabaseTransaction\(\)[^{]*\{/' => '$0
        if ($undo = \Seedbed\Hook::laravel($this->app["db"], $this->connectionsToTransact())) { $this->beforeApplicationDestroyed($undo); return; }']];
    private const PATCHES = [
        'Illuminate\Foundation\Testing\Concerns\MakesHttpRequests' => ['laravel', ['/(\$kernel)->handle\(/' => '\Seedbed\Hook::mark("laravel", $1, ']],
        'Illuminate\Foundation\Testing\RefreshDatabase' => self::ROLLBACK,
        'Illuminate\Foundation\Testing\DatabaseTransactions' => self::ROLLBACK,
        // Otherwise the migrations could run inside a request.
        'Illuminate\Foundation\Testing\LazilyRefreshDatabase' => ['laravel', ['/function refreshDatabase\(\)[^{]*\{/' => '$0 $this->baseRefreshDatabase(); return;']],
        'Symfony\Component\HttpKernel\HttpKernelBrowser' => ['symfony', ['/(\$this->kernel)->handle\(/' => '\Seedbed\Hook::mark("symfony", $1, ']],
        'DAMA\DoctrineTestBundle\Doctrine\DBAL\StaticDriver' => ['symfony', [
            '/\$key = \$params\[.dama.connection_key.\];/' => '$0
                if (\Seedbed\Hook::save("symfony", $key, function () use ($params) { return parent::connect($params)->getNativeConnection(); }))
                    return parent::connect($params);',
            '/function beginTransaction\(\)[^{]*\{/' => '$0 \Seedbed\Hook::saveAgain();',
            '/function rollBack\(\)[^{]*\{/' => '$0 \Seedbed\Hook::restore();']],
    ];
    /** @var object[] Composer's class loaders */
    public static $loaders = [];
    /** @var array[] for each database: a function that connects, and the tables before the test */
    private static $saved = [];
    /** @var bool whether the hook could not switch a rollback off */
    private static $rollsBack = false;

    public static function load(string $class): void
    {
        [$name, $changes] = self::PATCHES[$class] ?? [null, null];
        $file = false;
        foreach ($name ? self::$loaders : [] as $loader) $file = $file ?: $loader->findFile($class);
        if (!$name || !($file = $file ?: stream_resolve_include_path(strtr($class, '\\', '/') . '.php'))) return;
        $source = preg_replace(array_keys($changes), $changes, file_get_contents($file), 1, $count);
        if ($count === count($changes)) {
            eval(substr($source, strlen('<?php')));
        } else {
            self::$rollsBack = true;
            self::note("#aside $name: the hook does not fit this version of $class");
        }
    }

    public static function mark(string $name, object $kernel, Request $request, ...$more): object
    {
        $open = self::$rollsBack;
        foreach (self::connections($kernel) as [$pdo]) {
            if ($pdo->getAttribute(PDO::ATTR_DRIVER_NAME) === 'sqlite') self::note('#store sqlite');
            $open = $open || $pdo->inTransaction();
        }
        self::note($open ? "#transaction $name" : "#hook $name");
        if ($open) return $kernel->handle($request, ...$more);
        $unused = clone $request;
        $line = $request->getRealMethod() . ' ' . str_replace(' ', '%20', $request->server->get('REQUEST_URI')) . ' HTTP/1.1';
        $marks = fopen(getenv('SEEDBED_MARKS'), 'r+');
        fwrite($marks, self::message($line, $request->headers->all(), $unused->getContent() ?: http_build_query($request->request->all())));
        do {
            try {
                $answers[] = $answer = $kernel->handle($request, ...$more);
                fwrite($marks, self::message("HTTP/1.1 {$answer->getStatusCode()} ", $answer->headers->all(), (string) $answer->getContent()));
            } catch (Throwable $error) {
                $answers[] = $error;
                fwrite($marks, self::message('HTTP/1.1 500 ', [], ''));
            }
            // A larger fread() would also consume the empty read that ends the request.
            for ($text = ''; strlen($byte = (string) fread($marks, 1));) $text .= $byte;
            $request = $text === '' || strpos($text, $line) === 0 ? clone $unused : self::get($text, $unused);
            // A server's next request gets neither a broken connection nor an open transaction.
            foreach (self::connections($kernel) as [$pdo, $close]) {
                try {
                    if ($pdo->inTransaction() || !@$pdo->query('SELECT 1')) $close();
                } catch (Throwable $error) {
                    $close();
                }
            }
            unset($pdo);
        } while ($text !== '');
        fclose($marks);
        if ($answers[0] instanceof Throwable) throw $answers[0];
        return $answers[0];
    }

    private static function message(string $text, array $headers, string $body): string
    {
        unset($headers['content-length'], $headers['transfer-encoding']);
        foreach ($headers as $name => $values) {
            foreach ($values as $value) $text .= "\r\n" . strtr("$name: $value", "\r\n", '  ');
        }
        return "$text\r\nContent-Length: " . strlen($body) . "\r\n\r\n$body";
    }

    private static function get(string $text, Request $first): Request
    {
        $request = $first::create($first->getSchemeAndHttpHost() . explode(' ', $text)[1], 'GET', [], $first->cookies->all());
        preg_match_all('/^([\w-]+): (.*)\r$/m', $text, $fields);
        $request->headers->add(array_combine($fields[1], $fields[2]));
        return $request;
    }

    /** Yields each open connection, with a function that closes it. */
    private static function connections(object $kernel): iterable
    {
        $app = method_exists($kernel, 'getApplication') ? $kernel->getApplication() : null;
        foreach ($app && $app->resolved('db') && get_class($app['db']) === 'Illuminate\Database\DatabaseManager' ? $app['db']->getConnections() : [] as $one) {
            if ($one->getRawPdo() instanceof PDO) yield [$one->getRawPdo(), [$one, 'disconnect']];
        }
        $container = ((array) $kernel)["\0*\0container"] ?? null;
        foreach ($container && $container->has('doctrine') ? $container->get('doctrine')->getConnections() : [] as $one) {
            if (!$one->isConnected()) continue;
            $pdo = method_exists($one, 'getNativeConnection') ? $one->getNativeConnection() : $one->getWrappedConnection();
            if ($pdo instanceof PDO) yield [$pdo, [$one, 'close']];
        }
    }

    /** Returns a function that replaces the rollback, or null if the test keeps its transaction. */
    public static function laravel(object $manager, iterable $names): ?callable
    {
        [self::$saved, self::$rollsBack] = [[], false];
        foreach ($names as $name) {
            $connect = function () use ($manager, $name): object {
                return $manager->reconnect($name)->getPdo();
            };
            if ($manager->connection($name)->getDriverName() === 'sqlite' || !self::save('laravel', "$name", $connect)) return null;
        }
        return function () use ($manager, $names): void {
            self::restore();
            foreach ($names as $name) $manager->disconnect($name);
        };
    }

    public static function save(string $name, string $key, callable $connect): bool
    {
        try {
            self::$saved[$key] = self::$saved[$key] ?? [$connect, self::tables($connect(), [])];
            self::note("#hook $name");
        } catch (Throwable $error) {
            self::$rollsBack = true;
            self::note("#aside $name: it cannot save the tables: {$error->getMessage()}");
        }
        return isset(self::$saved[$key]);
    }

    public static function saveAgain(): void
    {
        foreach (self::$saved as $key => [$connect]) self::$saved[$key][1] = self::tables($connect(), []);
    }

    public static function restore(int $seconds = 1): void
    {
        try {
            foreach (self::$saved as [$connect, $tables]) self::tables($connect(), $tables);
        } catch (Throwable $error) {
            // A fault may outlast its request.
            if ($seconds > 32) throw $error;
            sleep($seconds);
            self::restore($seconds * 2);
        }
    }

    /** Returns the tables, and restores those that differ from the wanted ones. */
    private static function tables(object $pdo, array $wanted): array
    {
        $kind = $pdo instanceof PDO ? str_replace('pg', 'postgre', $pdo->getAttribute(PDO::ATTR_DRIVER_NAME)) : get_class($pdo);
        if (!is_file($file = __DIR__ . "/$kind.sql")) throw new \RuntimeException("the tests use $kind, not pdo_pgsql or pdo_mysql");
        [$enter, $query, $leave] = explode("\n\n", preg_replace('/--.*\n/', '', file_get_contents($file)));
        $pdo->exec($enter);
        $query = $pdo->query($query)->fetchColumn();
        $found = $query ? $pdo->query($query)->fetchAll(PDO::FETCH_KEY_PAIR) : [];
        foreach (array_diff_assoc(array_intersect_key($wanted, $found), $found) as $delete => $insert) array_map([$pdo, 'exec'], [$delete, $insert]);
        $pdo->exec($leave);
        return $found;
    }

    private static function note(string $text): void
    {
        file_put_contents(getenv('SEEDBED_MARKS'), explode("\n", $text)[0] . "\n");
    }
}

spl_autoload_register([Hook::class, 'load']);

// http_kernel.ini has replaced the user's own setting.
$seedbed = '';
foreach (preg_split('/,?\n/', php_ini_loaded_file() . "\n" . php_ini_scanned_files(), -1, PREG_SPLIT_NO_EMPTY) as $seedbedIni) {
    if (dirname($seedbedIni) !== __DIR__) $seedbed = @parse_ini_file($seedbedIni)['auto_prepend_file'] ?? $seedbed;
}
if ($seedbed) require $seedbed;

namespace Composer\Autoload;

/** Composer puts its loader first. It calls this function for that, which keeps the hook before it. */
function spl_autoload_register(callable $loader, bool $throw = true, bool $prepend = false): bool
{
    \Seedbed\Hook::$loaders[] = $loader[0];
    \spl_autoload_unregister([\Seedbed\Hook::class, 'load']);
    return \spl_autoload_register($loader, $throw, $prepend) && \spl_autoload_register([\Seedbed\Hook::class, 'load'], true, true);
}
