#!/bin/sh
# Prints the MAC address that replies for the address $1, on the link that has the address $2.
link=$(ip -4 -o address show to "$2/32" | awk '{ print $2; exit }')
ip neighbor flush to "$1" dev "$link" && ip neighbor replace "$1" dev "$link" nud none use || exit
sleep 1.5
ip neighbor show to "$1" dev "$link" | sed -n 's/.*lladdr \([^ ]*\).*/\1/p'
