# Needs: ejabberd openssl
title: ejabberd keeps an account through a power loss
duration: 80 s
nodes:
  count: 1
  user: ejabberd
  share: [/etc/ejabberd]
  command: |
    set -e
    ejabberdctl foreground &
    [ -e registered ] || { sleep 15; ejabberdctl register ann localhost secret; touch registered; sleep 3; sync; }
    wait $!
clients:
  - start: 25 s
    command: |
      set -e
      login() {
        { echo "<stream:stream to='localhost' version='1.0' xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>"; sleep 1
          echo "<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>$(printf '\0ann\0%s' $1 | base64)</auth>"; sleep 2
        } | openssl s_client -brief -connect n1:5222 -starttls xmpp -name localhost
      }
      login secret | grep '<success'
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 26
      login secret | grep '<success'; login wrong | grep not-authorized
