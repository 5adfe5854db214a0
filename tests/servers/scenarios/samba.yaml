# Needs: samba smbclient
title: Samba keeps a file through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    if ! id ann; then
      useradd -m ann; printf 'secret\nsecret\n' | smbpasswd -s -a ann
      printf '[files]\npath = /home/ann\nread only = no\n' >>/etc/samba/smb.conf; sync
    fi
    exec smbd --foreground --no-process-group
clients:
  - start: 5 s
    command: |
      set -e
      smb() { smbclient -s /dev/null -U ann%secret //n1/files -c "$1"; }
      echo green >file; smb 'put file'; smb ls | grep file; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      smb 'get file back'; cmp file back
