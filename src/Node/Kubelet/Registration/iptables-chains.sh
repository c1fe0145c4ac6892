#!/bin/sh -e
# Creates the chains that the kubelet of Kubernetes keeps on a node.

chain() { "$1" -w 5 -t "$2" -S "$3" >/dev/null 2>&1 || "$1" -w 5 -t "$2" -N "$3"; }
rule() { iptables -w 5 -C "$@" 2>/dev/null || iptables -w 5 -I "$@"; }

# Tells other programs which back end of iptables the node uses. The kernel may lack IPv6.
chain iptables mangle KUBE-IPTABLES-HINT
chain ip6tables mangle KUBE-IPTABLES-HINT 2>/dev/null || true

# With route_localnet, other machines could reach the node's loopback addresses.
chain iptables filter KUBE-FIREWALL
rule KUBE-FIREWALL ! -s 127.0.0.0/8 -d 127.0.0.0/8 -m comment --comment "block incoming localnet connections" \
  -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
rule INPUT -j KUBE-FIREWALL
rule OUTPUT -j KUBE-FIREWALL
