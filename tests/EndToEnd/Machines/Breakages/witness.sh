#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are shared with `breakages` and probes.sh.
# The witness. It uses the cluster as its users do, and shares nothing with the doctor. This file has all its rules. Somebody is harmed if:
#   1. a pod cannot write to its volume, resolve a name, call another pod or a Service, or reach the router. The API's Service must also
#      work for the add-ons, and for pods in the host network;
#   2. a client cannot write, read a pod's new log line or read metrics through one of the API servers, or call a node port;
#   3. a process of the cluster is stopped or frozen, even a standby: nothing would take over, or nothing would follow changes;
#   4. an agent does not answer one of the other machines, which then cannot know how that machine is;
#   5. a new pod does not start on one of the nodes;
#   6. the cluster takes no writes while any one member of the store is lost.
# Nothing else counts. For example, a missing file that nobody needs yet is no harm.

# shellcheck source=tests/EndToEnd/Machines/Breakages/machines.sh
. "$here/Breakages/machines.sh"
# shellcheck source=tests/EndToEnd/Machines/Breakages/probes.sh
. "$here/Breakages/probes.sh"

# Our programs, the add-ons, the balancer, and the container runtime with its shims.
cluster_process='^(mk-|haproxy|containerd)'
# If it is set, only the probes of these harms run.
suspected=""

# The metrics add-on may move to another machine, and shims come and go.
record_cluster_processes() {
  local each
  for each in "${machines[@]}"; do
    processes_of "$each" | awk '{ print $4 }' | grep -E "$cluster_process" | grep -vE 'mk-metrics|shim' | sort -u >"cluster/processes-$each"
  done
}

is_wanted() { [[ -z $suspected || $suspected = *"$1"* ]]; } # harm

check() { # harm, command
  ! is_wanted "$1" || "${@:2}" >/dev/null 2>&1 || echo "$1" >>harms
}

# A single failure is no harm, because a client would retry. A suspected probe has already failed before.
with_retry() { # command
  ! "$@" || return 0
  [ -z "$suspected" ] || return 1
  sleep 0.5
  "$@"
}

# Checks in the background.
probe() { # harm, command
  is_wanted "$1" || return 0
  check "$1" with_retry "${@:2}" &
}

observe_pods() { # machine
  local pod=${pods[$1]:-} peer name pid size
  [ -n "$pod" ] || { echo "the witness's pod on $1 does not run" >>harms; return; }

  probe "a pod on $1 cannot write to its volume" writes_volume "$pod"
  probe "a pod on $1 cannot resolve names" resolves_names "$pod"
  probe "a pod on $1 cannot reach DNS over TCP" connects "$pod" 10.96.0.10 53
  probe "a pod on $1 cannot call a Service" fetch "$pod" --fail "http://10.96.0.80:8080/small?[1-$service_requests]"
  probe "a pod on $1 cannot reach the router" reaches_router "$pod"
  for peer in "${!pods[@]}"; do
    [ "$peer" != "$1" ] || continue
    for size in small large; do
      probe "a pod on $1 gets no $size response from a pod on $peer" fetch "$pod" --fail "http://${pod_addresses[$peer]}:8080/$size"
    done
  done
  while read -r name pid _; do
    probe "the pod of $name on $1 cannot reach the API's Service" connects "$(proc_of "$1")/$pid" 10.96.0.1 443
  done <"servers-$1"
  probe "a pod in the host network of $1 cannot reach the API's Service" connects "$(proc_of "$1")/1" 10.96.0.1 443
}

observe_clients() { # machine
  local peer
  probe "a write through $1 fails" writes_object "$1"
  probe "the metrics API fails through $1" ask_api "$1" /apis/metrics.k8s.io/v1beta1/nodes
  probe "the node port of $1 fails" fetch "$outside" --fail "http://${addresses[$1]}:30090/small?[1-$service_requests]"
  for peer in "${machines[@]}"; do
    probe "the log of a pod on $peer cannot be read through $1" reads_stamp "$1" "$peer"
    [ "$peer" = "$1" ] || probe "the agent of $peer does not answer $1" agent_answers "$1" "$peer"
  done
}

observe_processes() { # machine
  awk -v machine="$1" -v pattern="$cluster_process" '
    NR == FNR { missing[$1]; next }
    { delete missing[$4] }
    $3 == "T" && $4 ~ pattern { print $4 " is frozen on " machine }
    END { for (name in missing) print name " is stopped on " machine }' "cluster/processes-$1" "processes-$1" >>harms
}

# Rules 1 to 4.
observe_traffic() {
  local each pid
  local -A pods=() pod_addresses=()
  for each in "${machines[@]}"; do
    processes_of "$each" >"processes-$each"
    servers_in_pods <"processes-$each" >"servers-$each"
    pid=$(awk '$1 == "witness" { print $2; exit }' "servers-$each")
    [ -n "$pid" ] || continue
    pods[$each]=$(proc_of "$each")/$pid
    pod_addresses[$each]=$(address_of "${pods[$each]}")
    print_stamp "${pods[$each]}"
  done >/dev/null 2>&1

  for each in "${machines[@]}"; do
    observe_processes "$each"
    observe_pods "$each"
    observe_clients "$each"
  done
  wait
}

observe_new_pods() {
  local each
  for each in "${machines[@]}"; do check "a new pod does not start on $each" starts_pod "$each" & done
  wait
}

# The leader is last, because its loss changes the roles.
observe_redundancy() {
  local each order=()
  for each in "${machines[@]}"; do
    if leads_store "$each" 2>/dev/null; then order+=("$each"); else order=("$each" "${order[@]}"); fi
  done
  for each in "${order[@]}"; do
    [ ! -s harms ] || break
    check "writes fail without the store's member on $each" survives_loss_of "$each"
  done
  wait_for_writes >/dev/null 2>&1
}

# Takes a reading, and succeeds if nobody is harmed. The file `harms` gets a line for each harm. The costly rules come last, and are left
# out once there is a harm.
witness_is_well() ( # how far it goes: traffic, pods or all
  set +e
  stamp=${EPOCHREALTIME//[.,]/}
  outside=/proc/$(cut -d' ' -f1 "$MK_LAB/pid_outside")
  : >harms
  observe_traffic
  [[ -s harms || $1 = traffic ]] || observe_new_pods
  [[ -s harms || $1 != all || ${suspected:-store} != *store* ]] || observe_redundancy
  sort -o harms harms
  [ ! -s harms ]
)

# Repeats only the probes that have failed in the last reading.
harms_are_gone() { suspected=$(<harms) witness_is_well all; }

wait_for_witness() { # seconds, how far a reading goes
  local end=$((SECONDS + $1))
  until witness_is_well "$2"; do
    ((SECONDS < end)) || return 1
    until harms_are_gone; do
      ((SECONDS < end)) || return 1
      sleep 1
    done
  done
}
