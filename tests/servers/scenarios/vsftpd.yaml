# Needs: vsftpd curl
title: vsftpd keeps an upload through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    id ann || { useradd -m ann; echo ann:secret | chpasswd; echo write_enable=YES >>/etc/vsftpd.conf; sync; }
    mkdir -p /var/run/vsftpd/empty; exec vsftpd /etc/vsftpd.conf
clients:
  - start: 5 s
    command: |
      set -e
      echo green >file; curl -sS -u ann:secret -T file ftp://n1/; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      curl -sS -u ann:secret ftp://n1/file | grep green
