# SPDX-License-Identifier: Apache-2.0
# The entry point: gnuplot -c SCRIPTS/draw.gp SCRIPTS PICTURE FORMAT TITLE TIMES
# NODES FAULTS OPERATIONS INTERVAL, run in a run folder. PICTURE is roles, latency
# or rate; FORMAT is svg or png. TIMES are three numbers, in seconds: how long the
# run is, when it failed and when this failure began, or -1 -1. The other numbers
# tell what the CSV files hold, so that no script has to count it.
scripts = ARG1
picture = ARG2
format = ARG3
about = ARG4
seconds = word(ARG5, 1) + 0.0
failed = word(ARG5, 2) + 0.0
began = word(ARG5, 3) + 0.0
nodes = int(word(ARG6, 1))
named = word(ARG6, 2) eq "named" # NODES is "5 named" if the folder has groups.csv
# In a large run, NODES ends with the nodes that get a row: "256 : 1 2 40".
shown = strstrt(ARG6, ":") > 0 ? ARG6[strstrt(ARG6, ":") + 1:*] . " " : ""
faults = int(ARG7)
operations = int(ARG8)
interval = ARG9 + 0.0 # seconds between two rows of metrics.csv
load scripts . "/" . picture . ".gp"
