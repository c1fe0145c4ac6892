#!/bin/sh
# Redirects queries for the loopback addresses $SERVERS to $RESOLVER, through $DEVICE. Run it with sh -e.
add() { iptables -w -t nat -C "$@" 2>/dev/null || iptables -w -t nat -A "$@"; }
echo 1 >/proc/sys/net/ipv4/conf/"$DEVICE"/route_localnet
for protocol in udp tcp; do
  for server in $SERVERS; do
    add OUTPUT -d "$server" -p "$protocol" --dport 53 -j DNAT --to-destination "$RESOLVER"
  done
  add POSTROUTING -s 127.0.0.0/8 -d "$RESOLVER" -p "$protocol" --dport 53 -j MASQUERADE
done
