# Needs: influxdb curl
title: InfluxDB keeps a point through a power loss
duration: 80 s
nodes:
  count: 1
  user: influxdb
  command: |
    exec influxd -config /etc/influxdb/influxdb.conf
clients:
  - start: 5 s
    command: |
      set -e
      curl -fsS n1:8086/query -d 'q=create database test'
      curl -fsS 'n1:8086/write?db=test' -d 'light colour="green"'
      check() { curl -fsS 'n1:8086/query?db=test' -d 'q=select * from light' | grep green; }
      check; sleep 60 # Version 1.6 does not sync new series files, and hangs at its start if they are lost.
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
