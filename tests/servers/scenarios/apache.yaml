# Needs: apache2 curl
title: Apache keeps a WebDAV upload through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/var/www]
  command: |
    set -e
    a2enmod dav_fs; install -d -o www-data /var/www/html/dav
    printf '<Location /dav>\nDav On\n</Location>\n' >/etc/apache2/conf-enabled/dav.conf; sync
    exec apachectl -D FOREGROUND
clients:
  - start: 5 s
    command: |
      set -e
      curl -fsS n1 | grep 'It works'
      echo green >file; curl -fsS -T file n1/dav/; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      curl -fsS n1/dav/file | grep green
