# SPDX-License-Identifier: Apache-2.0
- name: 3489
  scenario: consul
  message: its command ended
  log: uuid string is wrong length
  reason: '(listed: later) The file node-id is not synced. The scenario avoids this with -node-id.'
