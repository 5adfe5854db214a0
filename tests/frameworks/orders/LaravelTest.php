<?php // SPDX-License-Identifier: Apache-2.0
// The application of orders.sh in Laravel.

use Illuminate\Contracts;
use Illuminate\Foundation;
use Illuminate\Support\Facades\DB;

require_once 'Illuminate/autoload.php';

final class OrdersKernel extends Foundation\Http\Kernel
{
    protected $bootstrappers = [Foundation\Bootstrap\RegisterFacades::class, Foundation\Bootstrap\BootProviders::class];
}

final class LaravelTest extends Foundation\Testing\TestCase
{
    use Foundation\Testing\RefreshDatabase;

    public function createApplication(): Foundation\Application
    {
        Foundation\Testing\RefreshDatabaseState::$migrated = true;
        $app = new Foundation\Application(__DIR__);
        $app['env'] = 'testing';
        $app['request'] = Illuminate\Http\Request::create('/');
        $app['config'] = new Illuminate\Config\Repository(['database' => ['default' => 'db', 'connections' => ['db' => [
            'driver' => getenv('DB') ?: 'pgsql', 'host' => 'db', 'database' => 'postgres', 'username' => 'postgres']]]]);
        file_exists('bootstrap/cache') || mkdir('bootstrap/cache', 0777, true);
        $app->singleton(Contracts\Http\Kernel::class, OrdersKernel::class);
        $app->singleton(Contracts\Debug\ExceptionHandler::class, Foundation\Exceptions\Handler::class);
        $app->register(Illuminate\Database\DatabaseServiceProvider::class);
        $app->make(Contracts\Http\Kernel::class)->bootstrap();
        $app['router']->get('/orders', fn () => ['orders' => DB::table('orders')->count(), 'items' => DB::table('items')->count()]);
        $app['router']->post('/orders', function (): Illuminate\Http\Response {
            $row = ['name' => request('name')];
            if (DB::table('orders')->where($row)->exists()) return new Illuminate\Http\Response('', 409);
            $write = fn () => DB::table('orders')->insert($row) && DB::table('items')->insert($row);
            getenv('FIXED') ? DB::transaction($write) : $write();
            return new Illuminate\Http\Response('', 201);
        });
        return $app;
    }

    public function testFirst(): void
    {
        $this->assertSame(1, DB::delete("DELETE FROM items WHERE name = 'seed'"));
        $this->withoutExceptionHandling()->postJson('/orders', ['name' => 'tea'])->assertStatus(201);
        $this->get('/orders')->assertExactJson(['orders' => 2, 'items' => 1]);
    }

    public function testSecond(): void
    {
        $this->testFirst();
    }
}
