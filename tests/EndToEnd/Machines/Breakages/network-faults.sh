#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are described in changes.sh.
# Generators of faults in a machine's firewall, links and routes.

# A table of its own, as firewalld has one. iptables does not show it.
drop_with_nft() { # hook, match
  make="nft 'table inet site { chain filter { type filter hook $1 priority -10; $2 drop; }; }'"
  undo='nft delete table inet site'
}

drop_with_iptables() { # chain and match
  make="iptables -I $1 -j DROP"
  undo="iptables -D $1 -j DROP"
}

# Prints "protocol port" for what $machine offers to others. Ports that the kernel has chosen differ in each cluster, and are left out.
open_ports() {
  on_machine "$machine" ss -Hltun | awk '$5 !~ /^(127\.|\[::1\])/ { sub(/.*:/, "", $5); if ($5 + 0 < 30000) print $1, $5 }' | sort -u
}

drop_port() {
  local protocol port from=${addresses[$peer]}
  read -r protocol port <<<"$(open_ports | pick_line port)"
  affected="$machine $peer"
  case $(pick way incoming nft outgoing both both) in
    incoming)
      change="drop $port/$protocol from $peer on $machine"
      drop_with_iptables "INPUT -s $from -p $protocol --dport $port" ;;
    nft)
      change="drop $port/$protocol from $peer on $machine, with nft"
      drop_with_nft input "ip saddr $from $protocol dport $port" ;;
    outgoing)
      change="drop $port/$protocol to $peer on $machine"
      drop_with_iptables "OUTPUT -d $from -p $protocol --dport $port" ;;
    both)
      change="drop $port/$protocol to and from $peer on $machine"
      drop_with_iptables "OUTPUT -d $from -p $protocol -m multiport --ports $port" ;;
  esac
}

drop_large_packets() {
  local size pods
  size=$(pick size 1000 1300 1400)
  pods=$(kube get node "$peer" -o 'jsonpath={.spec.podCIDR}')
  affected="$machine $peer"
  if [ "$(pick senders all pods)" = all ]; then
    change="drop packets above $size bytes from $peer and its pods on $machine"
    drop_with_nft prerouting "ip saddr { ${addresses[$peer]}, $pods } meta length > $size"
  else
    change="drop packets above $size bytes from the pods of $peer on $machine"
    drop_with_nft prerouting "ip saddr $pods meta length > $size"
  fi
}

# Prints commands that add the present routes again. Those without a gateway come first, because the others need them.
route_commands() { # the command ip, with its options
  # shellcheck disable=SC2086 # a command with options
  on_machine "$machine" $1 route | awk -v ip="$1" '{ print / via / + 0, ip " route add " $0 " 2>/dev/null" }' | sort | cut -d' ' -f2-
}

# Sets $ip to the command for the network of the picked pod, and $pod_address.
enter_pod() {
  pick_pod
  ip="ip -n $(on_machine "$machine" ip netns identify "$pod_pid")"
  pod_address=$(address_of "$(proc_of "$machine")/$pod_pid")
}

set_link_down() {
  local ip=ip link
  case $(pick end machine machine to-pod to-pod in-pod) in
    machine)
      link=$(on_machine "$machine" ip -brief link | awk -F '[ @]' '$1 !~ /^(lo|veth)/ { print $1 }' | sort | pick_line link)
      change="set $link down on $machine" ;;
    to-pod)
      enter_pod
      ip=ip link=$(on_machine "$machine" ip route show "$pod_address" | cut -d' ' -f3)
      change="set the link to the pod of $pod_name down on $machine" ;;
    in-pod)
      enter_pod
      link=eth0
      change="set eth0 down in the pod of $pod_name on $machine" ;;
  esac
  make="$ip link set $link down"
  undo="$ip link set $link up; $(route_commands "$ip")"
}

remove_route() {
  local ip=ip route
  case $(pick place machine machine machine to-pod in-pod) in
    machine)
      route=$(on_machine "$machine" ip route | grep -v ' dev veth' | cut -d' ' -f1 | pick_line route)
      change="remove the route $route on $machine" ;;
    to-pod)
      enter_pod
      ip=ip route=$pod_address
      change="remove the route to the pod of $pod_name on $machine" ;;
    in-pod)
      enter_pod
      route=default
      change="remove the default route in the pod of $pod_name on $machine" ;;
  esac
  make="$ip route delete $route"
  undo=$(route_commands "$ip")
}

# First picks a kind of chain, so that the many chains of Services do not crowd the others out.
remove_iptables_rule() { # table
  local rules kind position chain rule
  rules=$(on_machine "$machine" iptables -t "$1" -S | awk '$1 == "-A" { $1 = ++count[$2]; print }')
  kind=$(cut -d' ' -f2 <<<"$rules" | sed -E 's/-[A-Z0-9]{16}$//' | sort -u | pick_line chain)
  read -r position chain rule <<<"$(grep -E "^[0-9]+ $kind(-[A-Z0-9]{16})? " <<<"$rules" | pick_line rule)"
  change="remove a rule of the table $1 on $machine: $chain $rule"
  make="iptables -t $1 -D $chain $rule"
  undo="iptables -t $1 -C $chain $rule || iptables -t $1 -I $chain $position $rule"
}

remove_routing_rule() {
  local priority rule
  read -r priority rule <<<"$(on_machine "$machine" ip rule | tr -d : | grep -v 'lookup local' | pick_line rule)"
  change="remove the routing rule \"$rule\" on $machine"
  make="ip rule delete priority $priority"
  undo="ip rule show priority $priority | grep -q . || ip rule add priority $priority $rule"
}

remove_rule() {
  local table
  table=$(pick table nat nat nat nat filter filter raw routing)
  if [ "$table" = routing ]; then remove_routing_rule; else remove_iptables_rule "$table"; fi
}
