# Needs: dovecot-imapd curl openssl
title: Dovecot keeps a message through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    if ! id ann; then
      useradd -m ann; echo ann:secret | chpasswd
      openssl req -x509 -newkey ed25519 -nodes -subj /CN=n1 -keyout /etc/dovecot/private/dovecot.key -out /etc/dovecot/private/dovecot.pem
      sync
    fi
    exec dovecot -F
clients:
  - start: 5 s
    command: |
      set -e
      printf 'Subject: green\r\n\r\ntext\r\n' >mail; curl -ksS -u ann:secret imaps://n1/INBOX -T mail
      check() { curl -ksS -u ann:secret 'imaps://n1/INBOX;MAILINDEX=1' | grep green; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
