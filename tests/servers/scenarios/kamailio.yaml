# Needs: kamailio socat
title: Kamailio registers a phone before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    install -d -o kamailio -g kamailio /run/kamailio
    runuser -u kamailio -- kamailio -P /run/kamailio/kamailio.pid -f /etc/kamailio/kamailio.cfg -m 64 -M 8
    sleep infinity
clients:
  - start: 5 s
    command: |
      set -e
      register() {
        printf '%s\r\n' 'REGISTER sip:10.0.0.1 SIP/2.0' "Via: SIP/2.0/UDP $NODE_IP;rport;branch=z9hG4bK$1" 'Max-Forwards: 9' \
          'From: <sip:ann@10.0.0.1>;tag=1' 'To: <sip:ann@10.0.0.1>' "Call-ID: $1" 'CSeq: 1 REGISTER' "Contact: <sip:ann@$NODE_IP>" \
          'Content-Length: 0' '' | socat - UDP:n1:5060 | grep 'Contact.*expires'
      }
      register 1
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      register 2
