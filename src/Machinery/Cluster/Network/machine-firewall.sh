#!/bin/sh
# machine-firewall.sh open|check|close|identify: lets the traffic of pods pass the firewall of a machine of `mk init`.
# The machine forwards no other traffic than before. It gets a route to cluster IPs if it has none. `close` undoes all of it.
# MachineFirewall.cs puts firewalls.sh in front, and sets the variables below. The tunnel's port is empty if another CNI plugin is used.
set -eu
# With dual stack, it runs a second time for version 6 of IP.
: "${version:?}" "${notes:?}" "${address:?}" "${pods:?}" "${service_network:?}" "${pod_ports:?}" "${tunnel_port?}" "${settings:?}"
comment=mk-machine
chains="INPUT FORWARD OUTPUT"
replies="-m conntrack --ctstate ESTABLISHED,RELATED"
# The proxy gives this mark to connections to Services that it masquerades. Those to host ports and to local endpoints have none.
services=0x4000
# Connections to these ports can end on the machine itself: at the proxy's health checks, or at a pod with hostNetwork.
node_ports=30000:32767
# Identifies our route to cluster IPs.
route_metric=4089
# The settings below /proc/sys/net that the proxy changes, apart from forwarding. The kernel changes the last one along with that.
proxy_settings="ipv4/conf/all/route_localnet ipv4/ipfrag_time ipv4/ipfrag_high_thresh netfilter/nf_conntrack_tcp_timeout_close_wait
  netfilter/nf_conntrack_tcp_timeout_established ipv4/conf/all/accept_redirects"
nft_family=ip forwarding=/proc/sys/net/ipv4/ip_forward variant=iptables

# Both are empty while no link has the address.
link=$(ip "-$version" -o address show to "$address" | awk '{ print $2; exit }')
subnet=$(ip "-$version" -o address show to "$address" | awk '{ print $4; exit }')

# Prints the switches of the links that would no longer accept router advertisements on a machine that forwards, and so lose their
# addresses and the default route.
advertised_links() {
  [ "$version" = 6 ] || return 0
  for name in $link $(ip -6 route show proto ra | sed -n 's/.* dev \([^ ]*\).*/\1/p' | sort -u); do
    echo "/proc/sys/net/ipv6/conf/$name/accept_ra"
  done | xargs -r grep -lsx 1 || true
}

if [ "$version" = 6 ]; then
  comment=mk-machine6 nft_family=ip6 forwarding=/proc/sys/net/ipv6/conf/all/forwarding variant=ip6tables
  proxy_settings=$(advertised_links | sed 's,^/proc/sys/net/,,')
fi

iptables() { command "$variant" "$@"; }

is_configured_router() {
  # shellcheck disable=SC2086 # patterns of file names
  grep -hsE "^\\s*-?net.ipv$version.(ip_forward|conf.all.forwarding)\\s*=" $settings | tail -n 1 | grep -qE '=\s*1'
}

routes_for_others() { [ ! -e "$notes/forwarding" ] || is_configured_router; }

forward_rules() {
  if [ -z "$tunnel_port" ]; then
    # The plugin accepts its own traffic, after its policies. Its devices are unknown.
    printf -- '-A MK-MACHINE-FORWARD %s -j RETURN\n' "-s $pods" "-d $pods"
    routes_for_others || [ -z "$link" ] || not_a_router MK-MACHINE-FORWARD "$notes/forwarding" "-i $link"
    return
  fi
  printf -- '-A MK-MACHINE-FORWARD %s -j ACCEPT\n' "$replies" "-i veth+ -s $pods" "-o veth+ -s $pods${subnet:+,$subnet} -d $pods" \
    "-m mark --mark $services/$services" "-o veth+ -d $pods -m conntrack --ctstate DNAT"
  routes_for_others || not_a_router MK-MACHINE-FORWARD "$notes/forwarding"
}

# Other ports of the machine are left to its firewall. The proxy opens the tunnel's port, for the addresses of nodes.
rules() {
  cat <<END
*filter
:MK-MACHINE-INPUT - [0:0]
:MK-MACHINE-FORWARD - [0:0]
:MK-MACHINE-OUTPUT - [0:0]
-A MK-MACHINE-INPUT -s $pods $replies -j ACCEPT
-A MK-MACHINE-INPUT ${tunnel_port:+-i veth+} -s $pods -p tcp -m multiport --dports $pod_ports -j ACCEPT
-A MK-MACHINE-INPUT -m conntrack --ctstate DNAT --ctorigdstport $node_ports -j ACCEPT
-A MK-MACHINE-OUTPUT -d $pods -j ACCEPT
${tunnel_port:+-A MK-MACHINE-OUTPUT -p udp --dport $tunnel_port -j ACCEPT}
$(forward_rules)
-A MK-MACHINE-FORWARD -j RETURN
COMMIT
END
}

native_matches() { # hook
  case $1 in
    input)
      printf '%s\n' "$nft_family saddr $pods ct state established,related" "${tunnel_port:+iifname \"veth*\"} $nft_family saddr $pods tcp dport { $pod_ports }"
      echo "ct status dnat meta l4proto { tcp, udp } ct original proto-dst ${node_ports%:*}-${node_ports#*:}" ;;
    forward)
      printf '%s\n' "ct state established,related" "$nft_family saddr $pods" "meta mark & $services != 0" "$nft_family daddr $pods ct status dnat"
      [ -z "$subnet" ] || echo "$nft_family saddr $subnet $nft_family daddr $pods" ;;
    output) echo "$nft_family daddr $pods" ;;
  esac
  [ -z "$tunnel_port" ] || [ "$1" = forward ] || [ "$version" = 6 ] || echo "meta nfproto ipv4 udp dport $tunnel_port"
}

denies_by_default() { nft list chain "$@" | grep -qE 'policy drop|^\s*(counter .*)?(drop|reject)'; } # family table chain

# The native chains that are not the proxy's, or perhaps those of another CNI plugin. Accepting packets there would skip their limits and policies.
firewall_chains() {
  native_chains | grep -vE '^[a-z6]+ (mk-[a-z-]+|kube-proxy) ' | while read -r family table chain at; do
    if [ -n "$tunnel_port" ] || denies_by_default "$family" "$table" "$chain"; then echo "$family $table $chain $at"; fi
  done
}

has_firewalld() { firewall-cmd --state >/dev/null 2>&1; }

# firewalld forwards from a neighbor to a pod only if both links are in one zone. A policy would need a reload, which discards the user's
# runtime settings. What pods send is still in the zone trusted, because sources take precedence over interfaces.
open_firewalld() {
  has_firewalld || return 0
  firewall-cmd --quiet --zone=trusted "--add-source=$pods" || true
  [ -n "$tunnel_port" ] || return 0
  zone=$(firewall-cmd "--get-zone-of-interface=${link:-lo}" 2>/dev/null) || zone=$(firewall-cmd --get-default-zone)
  for item in "port=$tunnel_port/udp" $(routes_for_others || echo forward) interface=veth+; do
    if ! firewall-cmd --quiet "--zone=$zone" "--query-$item" && firewall-cmd --quiet "--zone=$zone" "--add-$item"; then
      grep -qsxF "$zone $item" "$notes/firewalld" || echo "$zone $item" >>"$notes/firewalld"
    fi
  done
}

close_firewalld() {
  has_firewalld || return 0
  firewall-cmd --quiet --zone=trusted "--remove-source=$pods" || true
  [ -z "$tunnel_port" ] || firewall-cmd --quiet "--remove-port=$tunnel_port/udp" || true
  [ -e "$notes/firewalld" ] || return 0
  while read -r zone item; do firewall-cmd --quiet "--zone=$zone" "--remove-$item" || true; done <"$notes/firewalld"
}

# Calls firewall-cmd only once, because it is slow to start.
firewalld_admits_pods() {
  zones=$(firewall-cmd --get-active-zones 2>/dev/null) || return 0
  for member in "$pods" ${tunnel_port:+veth+}; do echo "$zones" | grep -qF " $member" || return 1; done
}

# A program needs some route to a cluster IP before the proxy's rules can redirect its connection.
lacks_service_route() { [ -n "$link" ] && ! ip route get "${service_network%/*}" >/dev/null 2>&1; }

# Prints the switches that are off for devices that carry the traffic of pods. A network manager may reset those of its own links.
disabled_forwarding() {
  [ "$version" = 4 ] || return 0
  for name in $link $({ ip -4 route show default; ip -4 route show root "$pods"; } | sed -n 's/.* dev \([^ ]*\).*/\1/p'); do
    echo "/proc/sys/net/ipv4/conf/$name/forwarding"
  done | xargs -r grep -lsx 0 || true
}

held_rules() { for at in $chains; do iptables -w -S "MK-MACHINE-$at"; done; }

is_hooked() { iptables -w -C "$1" -j "MK-MACHINE-$1" 2>/dev/null; }

# The proxy's rules refuse some of what is accepted here, so they must come first. The proxy inserts its own at the top.
hook() { # chain
  last=$(iptables -w -S "$1" | grep '^-A' | grep -nE -- '-j (KUBE|MK-POD|MK-VXLAN)-' | tail -n 1 | cut -d: -f1)
  iptables -w -I "$1" $((${last:-0} + 1)) -j "MK-MACHINE-$1"
}

# After a reboot, the proxy may switch forwarding on before this script runs. So the notes are kept, even by `close`.
take_notes() {
  if grep -qsxFf /proc/sys/kernel/random/boot_id "$notes/closed"; then rm -r "$notes"; fi
  rm -f "$notes/closed"
  [ ! -d "$notes" ] || return 0
  new=$(mktemp -d "$notes.XXXXXX")
  if ! is_router; then
    if [ "$version" = 4 ]; then forwarding_devices; fi >"$new/forwarding"
  elif iptables -w -S FORWARD | grep -qx -- '-P FORWARD DROP'; then
    : >"$new/dropping"
  fi
  for name in $proxy_settings; do [ ! -e "/proc/sys/net/$name" ] || echo "$name $(cat "/proc/sys/net/$name")"; done >"$new/settings"
  sync "$new"/* "$new"
  mv -T "$new" "$notes"
  sync "${notes%/*}"
}

# The images of CNI plugins and kube-proxy use the variant of iptables that has this chain. In Kubernetes, the kubelet creates it.
hint() { iptables -w -t mangle "$1" KUBE-IPTABLES-HINT 2>/dev/null; }

open() {
  take_notes
  # Docker sets this policy only if it is the one that switches forwarding on.
  if [ -e "$notes/dropping" ] && ! is_hooked FORWARD; then iptables -w -P FORWARD DROP; fi
  rules >"$notes/rules"
  "$variant-restore" -w --noflush <"$notes/rules"
  held_rules >"$notes/held"
  if hint -N; then touch "$notes/hint"; fi
  for at in $chains; do is_hooked "$at" || hook "$at"; done
  firewall_chains | change_native_chains open $comment
  open_firewalld
  for switch in $(advertised_links); do echo 2 >"$switch" || true; done
  is_router || echo 1 >"$forwarding"
  # These fail if a link has just gone down. The next check notices what is still missing.
  for switch in $(disabled_forwarding); do echo 1 >"$switch" || true; done
  if lacks_service_route; then ip route replace "$service_network" dev "$link" src "$address" metric $route_metric || true; fi
}

# Prints what is missing, if anything.
check() {
  for at in $chains; do is_hooked "$at" || { echo "its rules in iptables have been removed"; return; }; done
  iptables -w -C MK-MACHINE-FORWARD -j RETURN 2>/dev/null || { echo "its rules in iptables have been removed"; return; }
  [ ! -e "$notes/held" ] || held_rules | cmp -s - "$notes/held" || { echo "its rules in iptables have been changed"; return; }
  rules | cmp -s - "$notes/rules" || { echo "the machine's bridges, address or forwarding settings have changed"; return; }
  if ! is_router || [ -n "$(disabled_forwarding)" ]; then echo "forwarding is switched off"; return; fi
  [ -z "$(advertised_links)" ] || { echo "router advertisements are ignored"; return; }
  if lacks_service_route; then echo "there is no route to cluster IPs"; return; fi
  firewalld_admits_pods || { echo "firewalld does not trust pods"; return; }
  firewall_chains | while read -r family table chain _; do
    nft list chain "$family" "$table" "$chain" | grep -q "comment \"$comment\"" || { echo "the nftables table $table lacks its rules"; break; }
  done
}

has_engine() { devices | grep -qE "^($(engine_bridges | paste -sd'|'))"; }

# The CNI plugin portmap leaves its chains behind. If Podman needs them later, it creates them again.
remove_unused_host_port_chains() {
  [ "$(iptables -w -t nat -S CNI-HOSTPORT-DNAT 2>/dev/null)" = "-N CNI-HOSTPORT-DNAT" ] || return 0
  "$variant-restore" -w --noflush <<END || true
*nat
$(iptables -w -t nat -S | sed -n 's/^-A \(.* -j CNI-HOSTPORT-\)/-D \1/p')
$(iptables -w -t nat -S | sed -n 's/^-N \(CNI-HOSTPORT-.*\)/-F \1\n-X \1/p')
COMMIT
END
}

close() {
  ip route del "$service_network" metric $route_metric 2>/dev/null || true
  [ -d "$notes" ] && [ ! -e "$notes/closed" ] || return 0
  if ! routes_for_others && ! has_engine; then
    echo 0 >"$forwarding"
    while read -r name; do { echo 1 >"/proc/sys/net/ipv4/conf/$name/forwarding"; } 2>/dev/null || true; done <"$notes/forwarding"
  fi
  while read -r name value; do { echo "$value" >"/proc/sys/net/$name"; } 2>/dev/null || true; done <"$notes/settings"
  remove_unused_host_port_chains
  [ ! -e "$notes/hint" ] || hint -X || true
  native_chains | change_native_chains close $comment
  close_firewalld
  for at in $chains; do
    while iptables -w -D "$at" -j "MK-MACHINE-$at" 2>/dev/null; do :; done
    for action in -F -X; do iptables -w $action "MK-MACHINE-$at" 2>/dev/null || true; done
  done
  cat /proc/sys/kernel/random/boot_id >"$notes/closed"
}

# Prints what keeps other machines out: firewalld, ufw, iptables, nftables, or nothing.
identify() {
  if has_firewalld; then
    echo firewalld
  elif iptables -w -S INPUT | grep -qE '^-P INPUT DROP|^-A INPUT -j (DROP|REJECT)'; then
    if iptables -w -S INPUT | grep -q -- '-j ufw-'; then echo ufw; else echo iptables; fi
  else
    firewall_chains | while read -r family table chain at; do
      if [ "$at" = input ] && denies_by_default "$family" "$table" "$chain"; then echo nftables; fi
    done | uniq
  fi
}

"$1"
