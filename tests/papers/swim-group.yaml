# A group with the settings of the SWIM paper, section 5, for 40 periods: one
# helper, gossip only on probes, no exchange of tables, and death is final.
# swim.sh adds a crash, loss or joins. The paper gives no figure for the delay
# and the timeout; any timeout between a round trip and half a period will do.
title: SWIM as in its paper
duration: "80 s"
nodes:
  count: 56
  program: swim
  config:
    acquainted: "56"
    probe_period: "2 s"
    probe_timeout: "10 ms"
    helpers: "1"
    logarithm: ln
    retransmit_factor: "3"
    suspicion_factor: "3"
    piggyback_max: "6"
    gossip_fanout: "0"
    exchange_interval: "0"
    reconnect_interval: "0"
    rejoin: off
    local_health: off
    nacks: off
    dynamic_suspicion: off
    buddy: off
network:
  links: "delay 200us 100us"
  stream: {datagrams: false} # UDP, as in the paper
