# Needs: prosody openssl
title: Prosody keeps an account through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/prosody]
  command: |
    set -e
    install -d -o prosody /run/prosody
    [ -e registered ] || { rm -f /etc/prosody/certs/*
      openssl req -x509 -newkey ed25519 -nodes -subj /CN=localhost -keyout /etc/prosody/certs/localhost.key -out /etc/prosody/certs/localhost.crt
      chown prosody /etc/prosody/certs/*; prosodyctl register ann localhost secret; touch registered; sync; }
    exec runuser -u prosody -- prosody -F
clients:
  - start: 5 s
    command: |
      set -e
      login() {
        { echo "<stream:stream to='localhost' version='1.0' xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>"; sleep 1
          echo "<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>$(printf '\0ann\0%s' $1 | base64)</auth>"; sleep 2
        } | openssl s_client -brief -connect n1:5222 -starttls xmpp -name localhost
      }
      login secret | grep '<success'
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      login secret | grep '<success'; login wrong | grep not-authorized
