#!/bin/sh
# Reads addresses, and prints the arguments of conntrack that delete their flows: at most four lines for each, however large the table is.
# TCP needs no deletion, because each SYN is checked.
{ cat; conntrack -L; } | awk '
    NF == 1 { released["src=" $1] = 1 }
    $1 != "tcp" {
        side = "--orig-src "
        for (i = 3; i <= NF; i++) if ($i ~ /^src=/) {
            if ($i in released) found[($1 == "udp" ? "-D -p udp " : "-D ") side substr($i, 5)] = 1
            side = "--reply-src "
        }
    }
    END { for (deletion in found) print deletion }'
