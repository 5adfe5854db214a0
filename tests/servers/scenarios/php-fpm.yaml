# Needs: php8.2-fpm libfcgi-bin
title: PHP-FPM keeps a session through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    sed -i 's/^listen = .*/listen = 9000/' /etc/php/8.2/fpm/pool.d/www.conf
    echo '<?php session_id("a"); session_start(); echo "visit ", @++$_SESSION["n"];' >/srv/a.php
    exec php-fpm8.2 --nodaemonize
clients:
  - start: 5 s
    command: |
      set -e
      ask() { SCRIPT_FILENAME=/srv/a.php REQUEST_METHOD=GET cgi-fcgi -bind -connect n1:9000; }
      ask | grep 'visit 1'; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      ask | grep 'visit 2'
