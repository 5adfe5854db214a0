#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Bind mounts are those of Docker, and repeat in each clone and run folder.
# shellcheck disable=SC2154  # commands.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/bind_mounts.sh"
repeats_in_clones rw

# Servers such as RabbitMQ and MongoDB stop their work if little space is free.
cat >s.yaml <<'END'
services:
  db: {image: box, command: sh -c 'fallocate -l 3G /big && echo room && httpd -f'}
  tests: {image: box, command: sh -c 'fallocate -l 3G /big && echo room'}
END
run 0 --tests tests
printed_times 2 'room$'

# A key may be relative, and the outer of two mounts may be at a link.
cat >s.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  image: box
  command: echo has $(ls /app /real/b).; sleep 9
  copy: {app: conf, /via: conf, /real/b: etc}
  mounts: {/app: bind, /via: bind, /real/b: bind}
END
run 0
printed 'has /app: inner /real/b: inner\.$'

# A power loss keeps only what is synced, and no hidden file comes back.
mkdir -p power/src/old/deep
cd power
echo host | tee src/old/deep/f src/gone >src/changed
cat >s.yaml <<'END'
services:
  db:
    image: box
    volumes: [./src:/app, ../single:/single, /app/modules]
    working_dir: /app
    command:
      - sh
      - -c
      - |
        echo has $$(find * -type f; cat new/deep/f changed modules/m /single; stat -c %u changed).
        mv old new; rm gone; echo synced | tee -a changed >modules/m; chown 7 changed
        sed -i s/inner/edited/ /single; sync; yes lost | head -c 99999 >.late; exec httpd -f
x-seedbed:
  duration: 20 s
  faults: {timed: [{at: 1 s, kind: crash, nodes: db, for: 1 s}]}
END
run 0
printed 'has changed modules/m new/deep/f host host synced synced edited 7\.$'
grep -q '/app/\.late' run/story.txt || fail "the power loss took nothing"
