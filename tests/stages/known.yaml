- name: split votes over slow links
  scenario: chaos-node-failures
  kind: "criterion: availability_percent >= 80"
  message: 'it was [567]\d\b'
  # Term 2, 3 or 4 has elected no leader, and a later term has.
  log: '(?s)leader of term (1\b(?!.*term 2\b)|2\b(?!.*term 3\b)|3\b(?!.*term 4\b)).*is elected'
  reason: >-
    A leader needs the votes of all three survivors. Each split vote costs about 4 s,
    and Raft does not bound their number. The cluster must still recover within 30 s.
