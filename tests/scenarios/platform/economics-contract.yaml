# What the service economics promises: a new auction is in the market, and a bid
# that was cast is in the auction.

title: Auctions and bids have their promised effects
duration: 10 s

nodes:
  count: 3
  program: platform

network:
  links: delay 2ms 1ms

clients:
  - name: test
    script_file: economics-contract.lua
    timeout: 5 s

expect:
  safety: true
  criteria: [bid_visible_ns <= 3 s]
