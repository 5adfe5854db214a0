# The client repeats an order while the till is paused, so it is charged twice.
duration: 10 s
nodes:
  groups:
    - name: till
      count: 1
      command: |
        exec perl -MIO::Socket -e '$| = 1; $SIG{PIPE} = "IGNORE";
          $server = IO::Socket::INET->new(LocalPort => 80, Listen => 9);
          while ($client = $server->accept) {
            ($order) = <$client> =~ /(order-\d+)/;
            printf "charged %s, key %08x, receipt %d\n", $order, rand 2**32, ++$count;
            print $client "HTTP/1.1 200 $count\r\n\r\n" }'
    - {name: job, count: 2, command: sleep 3, restart: 1 s}
clients:
  - name: tests
    start: 500 ms
    log: {violation: ^FAILED}
    command: |
      exec bash -c 'ask() { exec 5<>/dev/tcp/n1/80
          printf "GET /order-$1 HTTP/1.1\r\n\r\n" >&5; read -t 1 _ count <&5; }
        for n in $(seq 4); do ask $n || ask $n; sleep 1; done
        [[ $count = "200 $n"* ]] && echo all is well || echo "FAILED <b>once</b>"'
faults: {timed: [{at: 1200 ms, kind: pause, nodes: till, for: 1500 ms}]}
expect: {may_idle: [nodes.n2, nodes.n3]}
