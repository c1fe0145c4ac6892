#!/bin/sh
# way-out.sh open|check|close: lets nodes reach the API through the machine's firewall, and other networks through the machine, as its own programs do.
# Nothing outside gets a way in, and the machine forwards no other traffic than before. `close` undoes all of it.
# WayOut.cs puts firewalls.sh in front, and sets the variables below. The resolver's port is empty if the cluster has no resolver.
set -eu
: "${device:?}" "${network:?}" "${address:?}" "${api_ports:?}" "${resolver_port?}"
notes=/run/mk/way-out
conf=/proc/sys/net/ipv4/conf
hooks="filter:INPUT filter:FORWARD filter:OUTPUT nat:PREROUTING nat:POSTROUTING"
replies="-m conntrack --ctstate ESTABLISHED,RELATED"

remember() { # name command...: saves the output of the first call
  note=$notes/$1
  shift
  [ -e "$note" ] || { "$@" >"$note.new" && mv "$note.new" "$note"; }
}

# Forwarding is switched on for each device, not with ip_forward. So `close` can tell whether another program, such as Docker, has asked for it meanwhile.
set_forwarding() { # 0|1
  devices | grep -vxFf "$notes/forwarding" | while read -r name; do
    { echo "$1" >"$conf/$name/forwarding"; } 2>/dev/null || [ ! -e "$conf/$name" ]
  done
}

resolver_rules() { # table
  [ -n "$resolver_port" ] || return 0
  for protocol in udp tcp; do
    case $1 in
      nat) echo "-A MK-PREROUTING -i $device -d $address -p $protocol --dport 53 -j DNAT --to-destination $address:$resolver_port" ;;
      filter)
        for from in "-i $device -j ACCEPT" "! -i lo -j DROP"; do echo "-A MK-INPUT -d $address -p $protocol --dport $resolver_port $from"; done ;;
    esac
  done
}

# Other ports of the machine are left to its firewall. Nodes masquerade their pods, so only their own addresses may leave.
rules() {
  cat <<END
*filter
:MK-INPUT - [0:0]
:MK-FORWARD - [0:0]
:MK-OUTPUT - [0:0]
-A MK-INPUT -i $device $replies -j ACCEPT
-A MK-INPUT -i $device -d $address -p tcp --dport $api_ports -j ACCEPT
$(resolver_rules filter)
-A MK-OUTPUT -o $device -j ACCEPT
-A MK-FORWARD -i $device -s $network ! -o $device -j ACCEPT
-A MK-FORWARD -i $device $replies ! -o $device -j ACCEPT
-A MK-FORWARD -i $device -j DROP
-A MK-FORWARD -o $device $replies -j ACCEPT
-A MK-FORWARD -o $device -m conntrack --ctstate DNAT -j RETURN
-A MK-FORWARD -o $device -j DROP
$(is_router || not_a_router MK-FORWARD "$notes/forwarding")
COMMIT
*nat
:MK-PREROUTING - [0:0]
:MK-POSTROUTING - [0:0]
$(resolver_rules nat)
-A MK-POSTROUTING -o lo -j RETURN
-A MK-POSTROUTING -s $network ! -o $device -j MASQUERADE
COMMIT
END
}

hook() { # -C|-I|-D table:chain
  iptables -w -t "${2%:*}" "$1" "${2#*:}" -j "MK-${2#*:}"
}

native_matches() { # hook
  case $1 in
    input)
      echo "iifname $device ct state established,related"
      echo "iifname $device ip daddr $address tcp dport ${api_ports%:*}-${api_ports#*:}"
      [ -z "$resolver_port" ] || echo "iifname $device ip daddr $address meta l4proto { tcp, udp } th dport $resolver_port" ;;
    forward) printf '%s\n' "iifname $device" "oifname $device ct state established,related" ;;
    output) echo "oifname $device" ;;
  esac
}

# A table that a running program owns refuses changes. If it blocks the nodes, `mk up` says so when it tests their connection.
change_native_firewalls() { # open|close
  native_chains | change_native_chains "$1" "$device"
  firewall-cmd --state >/dev/null 2>&1 || return 0
  if [ "$1" = open ]; then change=change; else change=remove; fi
  firewall-cmd --quiet --zone=trusted "--$change-interface=$device" || true
}

tables_and_chains() { nft list tables 2>/dev/null || true; base_chains; }

# iptables creates tables and base chains in nftables when it needs them, and never removes them.
remove_empty_tables() {
  base_chains | grep -E '^ip (filter|nat) ' | grep -vxFf "$notes/tables" | while read -r _ table chain _; do
    nft list chain ip "$table" "$chain" | grep -qvE '^\s*(table|chain|\}|type .* policy accept;)' || nft delete chain ip "$table" "$chain"
  done
  for table in filter nat; do
    if ! grep -qx "table ip $table" "$notes/tables" && [ "$(nft list table ip $table 2>/dev/null | wc -l)" = 2 ]; then nft delete table ip $table; fi
  done
}

open() {
  mkdir -p $notes
  remember tables tables_and_chains
  is_router || remember forwarding forwarding_devices
  rules | iptables-restore -w --noflush
  # For a way out with a smaller MTU, such as a VPN. Not every kernel can do this.
  iptables -w -I MK-FORWARD -i "$device" -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --clamp-mss-to-pmtu 2>/dev/null || true
  for at in $hooks; do hook -C "$at" 2>/dev/null || hook -I "$at"; done
  change_native_firewalls open
  is_router || set_forwarding 1
  echo 1 >"$conf/$device/forwarding"
}

# Prints what is missing, if anything.
check() {
  for at in $hooks; do hook -C "$at" 2>/dev/null || { echo "its rules in iptables have been removed"; return; }; done
  if is_router && iptables -w -C MK-FORWARD -j DROP 2>/dev/null; then echo "it drops the traffic that another program has since switched forwarding on for"; return; fi
  for name in "$device" $(ip -4 route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p'); do
    grep -q 1 "$conf/$name/forwarding" || { echo "forwarding is switched off for $name"; return; }
  done
}

close() {
  [ -d $notes ] || return 0
  if [ -e $notes/forwarding ] && ! is_router; then set_forwarding 0; fi
  change_native_firewalls close
  for at in $hooks; do
    while hook -D "$at" 2>/dev/null; do :; done
    for action in -F -X; do iptables -w -t "${at%:*}" $action "MK-${at#*:}" 2>/dev/null || true; done
  done
  [ ! -e $notes/tables ] || remove_empty_tables
  rm -r $notes
}

"$1"
