# Needs: krb5-kdc krb5-admin-server krb5-user
title: Kerberos keeps a changed password through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/krb5kdc]
  command: |
    set -e
    if [ ! -e /etc/krb5kdc/kadm5.acl ]; then
      printf '[libdefaults]\ndefault_realm = TEST\n[realms]\nTEST = {\nkdc = n1\nadmin_server = n1\n}\n' >/etc/krb5.conf
      kdb5_util create -s -P master; kadmin.local addprinc -pw old ann; touch /etc/krb5kdc/kadm5.acl; sync
    fi
    krb5kdc; exec kadmind -nofork
clients:
  - start: 5 s
    command: |
      set -e
      printf '[libdefaults]\ndefault_realm = TEST\n[realms]\nTEST = {\nkdc = n1\nadmin_server = n1\n}\n' >conf; export KRB5_CONFIG=conf
      echo old | kinit ann; printf 'old\nnew\nnew\n' | kpasswd ann; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      echo new | kinit ann; klist | grep krbtgt
