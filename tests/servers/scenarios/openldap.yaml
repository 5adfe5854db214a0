# Needs: slapd ldap-utils
title: OpenLDAP keeps an entry through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/ldap/slapd.d]
  command: |
    set -e
    /etc/init.d/slapd start
    printf '%s\n' 'dn: olcDatabase={1}mdb,cn=config' 'replace: olcSuffix' 'olcSuffix: o=test' - \
      'replace: olcRootDN' 'olcRootDN: cn=admin,o=test' - 'replace: olcRootPW' 'olcRootPW: secret' |
      ldapmodify -Y EXTERNAL -H ldapi:///
    sync; sleep infinity
clients:
  - start: 5 s
    command: |
      set -e
      printf 'dn: o=test\nobjectClass: organization\ndescription: green\n' | ldapadd -x -H ldap://n1 -D cn=admin,o=test -w secret
      check() { ldapsearch -x -H ldap://n1 -b o=test | grep green; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
