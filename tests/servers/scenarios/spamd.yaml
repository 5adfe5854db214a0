# Needs: spamd spamc
title: SpamAssassin finds spam before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    exec spamd --pidfile=/run/spamd.pid --create-prefs --max-children 5 --helper-home-dir -i 0.0.0.0 -A 10.0.0.0/16
clients:
  - start: 15 s
    command: |
      set -e
      check() { printf 'Subject: a\n\nXJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X\n' | spamc -x -d n1 | grep 'X-Spam-Flag: YES'; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 16
      check
