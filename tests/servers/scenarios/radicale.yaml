# Needs: radicale curl
title: Radicale keeps an event through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    chown -R radicale /var/lib/radicale
    exec runuser -u radicale -- radicale --server-hosts 0.0.0.0:5232 --auth-type http_x_remote_user
clients:
  - start: 5 s
    command: |
      set -e
      ask() { curl -fsS -H 'X-Remote-User: ann' "$@"; }
      printf '%s\r\n' BEGIN:VCALENDAR VERSION:2.0 BEGIN:VEVENT UID:1 DTSTART:20260101T100000Z SUMMARY:green END:VEVENT END:VCALENDAR >1.ics
      ask -X MKCALENDAR n1:5232/ann/work/; ask -T 1.ics n1:5232/ann/work/
      ask n1:5232/ann/work/ | grep green
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      ask n1:5232/ann/work/ | grep green
