# Needs: docker-registry apache2-utils curl
title: The Docker registry keeps a blob through a power loss
duration: 80 s
nodes:
  count: 1
  user: docker-registry
  command: |
    set -e
    htpasswd -Bbc users ann secret
    REGISTRY_AUTH_HTPASSWD_PATH=$PWD/users exec docker-registry serve /etc/docker/registry/config.yml
clients:
  - start: 5 s
    command: |
      set -e
      ask() { curl -fsS -u ann:secret "$@"; }
      echo green >blob; digest=sha256:$(sha256sum blob | cut -c1-64)
      ask -T blob "$(ask -X POST -w '%header{location}' n1:5000/v2/a/blobs/uploads/)&digest=$digest"
      check() { ask n1:5000/v2/a/blobs/$digest | grep green; }
      check; sleep 10
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
