# Nodes that store different groups of patterns must end with all of them. The fourth
# node is no member. It relays the pages of a script, which plays an upgraded follower.

title: The broker repairs the groups of patterns
duration: "3 s"

nodes:
  groups:
    - {name: brokers, count: 3, program: broker, config: {founders: 3, segment_size: "4 KiB", durable: "yes"}}
    - name: relay
      count: 1
      script: |
        listen(function(stream)
          for leader in function() return stream:receive() end do
            send(tonumber(leader), stream:receive(), 6)
            stream:send(receive("10 ms", 6) or "none")
          end
        end, 6)

network:
  links: "delay 100us"

disk: {sync: "200 us", jitter: "0"}

clients:
  - script_file: tours/broker_repair.lua

expect:
  criteria:
    - cases >= 3
    - commits >= 87 # fewer: the leader has not repeated a group that a page lacks
    - commits <= 87
    - messages_sent <= 855
    - sent_bytes >= 38000 B # fewer: the slow follower has not sent its 2 KB of pages
