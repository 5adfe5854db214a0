<?php // SPDX-License-Identifier: Apache-2.0
// The application of orders.sh in Symfony. Debian has no DoctrineBundle, so the kernel is also the service `doctrine`.

use DAMA\DoctrineTestBundle\Doctrine\DBAL\StaticDriver;
use Doctrine\DBAL;
use Symfony\Bundle\FrameworkBundle;
use Symfony\Component\DependencyInjection\Loader\Configurator\ContainerConfigurator;
use Symfony\Component\HttpFoundation\{JsonResponse, Request, Response};
use Symfony\Component\Routing\Loader\Configurator\RoutingConfigurator;

require_once 'Symfony/Bundle/FrameworkBundle/autoload.php';
require_once 'Symfony/Component/BrowserKit/autoload.php';
require_once 'Doctrine/DBAL/autoload.php';
require_once 'Composer/Autoload/ClassLoader.php';
$loader = new Composer\Autoload\ClassLoader();
$loader->addPsr4('DAMA\\DoctrineTestBundle\\Doctrine\\DBAL\\', __DIR__);
$loader->register(true);

final class OrdersKernel extends Symfony\Component\HttpKernel\Kernel
{
    use FrameworkBundle\Kernel\MicroKernelTrait;

    private DBAL\Connection $sql;

    public function getConnections(): array
    {
        return [$this->sql ??= new DBAL\Connection(
            ['host' => 'db', 'dbname' => 'postgres', 'user' => 'postgres', 'serverVersion' => '15', 'dama.connection_key' => 'default'],
            new StaticDriver(new DBAL\Driver\PDO\PgSQL\Driver())
        )];
    }

    public function registerBundles(): iterable
    {
        yield new FrameworkBundle\FrameworkBundle();
    }

    protected function configureContainer(ContainerConfigurator $container): void
    {
        $container->extension('framework', ['test' => true, 'secret' => 'test']);
        $container->services()->alias('doctrine', 'kernel')->public();
    }

    protected function configureRoutes(RoutingConfigurator $routes): void
    {
        $routes->add('orders', '/orders')->controller('kernel::orders');
    }

    public function orders(Request $request): Response
    {
        if ($request->isMethod('GET')) {
            return new JsonResponse($this->sql->fetchAssociative('SELECT count(*) AS orders, (SELECT count(*) FROM items) AS items FROM orders'));
        }
        $write = fn () => $this->sql->insert('orders', $request->request->all()) && $this->sql->insert('items', $request->request->all());
        try {
            getenv('FIXED') ? $this->sql->transactional($write) : $write();
        } catch (DBAL\Exception\UniqueConstraintViolationException) {
            return new Response('', 409);
        }
        return new Response('', 201);
    }
}

final class SymfonyTest extends FrameworkBundle\Test\WebTestCase
{
    protected static function getKernelClass(): string
    {
        return OrdersKernel::class;
    }

    public function testFirst(): void
    {
        StaticDriver::setKeepStaticConnections(true);
        StaticDriver::rollBack();
        StaticDriver::beginTransaction();
        $client = self::createClient(['debug' => false]);
        $this->assertSame(1, self::$kernel->getConnections()[0]->delete('items', ['name' => 'seed']));
        $client->request('POST', '/orders', ['name' => 'tea']);
        $this->assertSame(201, $client->getResponse()->getStatusCode());
        $client->request('GET', '/orders');
        $this->assertSame('{"orders":2,"items":1}', $client->getResponse()->getContent());
    }

    public function testSecond(): void
    {
        $this->testFirst();
    }
}
