# The threshold experiment of the Lifeguard paper, section V: 128 members on one
# machine, of which some can neither send nor receive for a while. With `amount`
# and `period` the block repeats, which is the interval experiment.
title: Lifeguard as in its paper
duration: "47.768 s"
nodes:
  count: 128
  program: swim
  config:
    acquainted: "128"
    suspicion_factor: "5"
    suspicion_max_factor: "6"
    confirmations: "3"
    health_max: "8"
network:
  links: "delay 100us 50us"
  stream: {datagrams: false} # UDP, as in the paper
faults:
  timed:
    - {at: "15 s", kind: block, nodes: "random:1", for: "32768 ms"}
