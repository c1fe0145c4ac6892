#!/bin/sh
# The functions that way-out.sh and machine-firewall.sh share. This file is put in front of each.
devices() { for folder in /proc/sys/net/ipv4/conf/*; do echo "${folder##*/}"; done | grep -vxE 'all|lo'; }

forwarding_devices() { devices | while read -r name; do ! grep -qs 1 "/proc/sys/net/ipv4/conf/$name/forwarding" || echo "$name"; done; }

is_router() { grep -q 1 "${forwarding:-/proc/sys/net/ipv4/ip_forward}"; }

engine_bridges() { printf '%s\n' docker br- podman cni- virbr lxcbr lxdbr incusbr; }

# Drops what the machine would not have forwarded without us. The bridges of container engines are left to these, which may be started later.
not_a_router() { # chain file-of-forwarding_devices [match]
  echo "-A $1 -m conntrack --ctstate ESTABLISHED,RELATED,DNAT -j RETURN"
  for name in $(grep -vx default "$2") $(engine_bridges | sed 's/$/+/'); do echo "-A $1 -i $name -j RETURN"; done
  for name in $(ip -o link show type bridge | cut -d' ' -f2 | tr -d :); do echo "-A $1 -i $name -o $name -j RETURN"; done
  echo "-A $1 ${3:-} -j DROP"
}

# Prints "family table chain hook" for each base chain of nftables. Prints nothing if the kernel has none.
base_chains() {
  nft list chains 2>/dev/null | awk '$1 == "table" { table = $2 " " $3 } $1 == "chain" { chain = $2 } $1 == "type" { print table, chain, $4 }'
}

# A packet that one table accepts can still be dropped by another, so a firewall that is written for nftables needs rules of its own.
native_chains() {
  base_chains | grep -E "^(${nft_family:-ip}|inet) .* (input|forward|output)$" | grep -vE '^ip6? (filter|nat|mangle|raw|security) [A-Z]+ |^inet firewalld '
}

# Removes the rules that have the comment from the chains that it reads. With `open`, it then accepts each match that the script's
# `native_matches HOOK` prints.
change_native_chains() { # open|close comment
  while read -r family table chain at; do
    {
      nft -a list chain "$family" "$table" "$chain" | sed -n "s/.* comment \"$2\" # handle //p" |
        while read -r handle; do echo "delete rule $family $table $chain handle $handle"; done
      [ "$1" = close ] || native_matches "$at" | while read -r match; do echo "insert rule $family $table $chain $match accept comment \"$2\""; done
    } | nft -f - 2>/dev/null || true
  done
}
