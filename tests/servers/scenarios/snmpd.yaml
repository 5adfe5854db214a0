# Needs: snmpd snmp
title: The SNMP agent describes its node before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/snmp]
  command: |
    set -e
    sed -i 's/^agentaddress.*/agentaddress udp:161/' /etc/snmp/snmpd.conf; mkdir /run/agentx
    exec snmpd -LOw -u Debian-snmp -g Debian-snmp -I -smux,mteTrigger,mteTriggerConf -f
clients:
  - start: 5 s
    command: |
      set -e
      check() { snmpwalk -v2c -c public -On n1 .1 >all; grep '1.5.0 = STRING: "\?n1' all; grep '25.1.6.0 = Gauge32: [1-9]' all; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
