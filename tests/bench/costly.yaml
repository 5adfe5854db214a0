# For tests/bench/parallel.c, which sets the program (costly.c) and its work.

title: Nodes with costly steps on slow links
duration: "5 s"

nodes:
  count: 50

network:
  links: "delay 20ms 2ms"
