# Needs: tomcat10 curl
title: Tomcat serves its start page before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/tomcat10, /var/lib/tomcat10]
  command: |
    set -e
    export CATALINA_HOME=/usr/share/tomcat10 CATALINA_BASE=/var/lib/tomcat10 CATALINA_TMPDIR=/tmp
    /usr/libexec/tomcat10/tomcat-update-policy.sh
    exec runuser -u tomcat sh /usr/libexec/tomcat10/tomcat-start.sh
clients:
  - start: 20 s
    command: |
      set -e
      curl -fsS n1:8080 | grep 'It works'
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 21
      curl -fsS n1:8080 | grep 'It works'
