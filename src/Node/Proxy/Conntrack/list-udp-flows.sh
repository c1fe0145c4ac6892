#!/bin/sh
# Prints where the UDP flows of a family go, once for all clients: the address and port that were asked for, and those that answer.
conntrack -L -p udp -f "$1" | awk '{
    n = 0
    for (i = 1; i <= NF; i++) if ($i ~ /^(src|dst|sport|dport)=/) value[++n] = substr($i, index($i, "=") + 1)
    path = value[2] " " value[4] " " value[5] " " value[7]
    if (n == 8 && !seen[path]++) print path
}'
