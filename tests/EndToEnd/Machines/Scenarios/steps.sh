#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are shared with the script that sources this file, and with those in PowerCuts.
# What the scripts with steps share: the options, a cluster of three machines, and the run of the steps. A script sets $here, $machines and
# $steps, and has the functions `usage`, `set_up`, and step_NAME for each step.

export MK_LAB=${MK_LAB:-/var/lib/mk-${0##*/}-$$}
results=${here%/tests/*}/artifacts/${0##*/}
package="" from="" only="" keep="" step=set-up background=()
# shellcheck source=tests/EndToEnd/Machines/PowerCuts/checks.sh
. "$here/PowerCuts/checks.sh"
# shellcheck source=tests/EndToEnd/Machines/PowerCuts/operations.sh
. "$here/PowerCuts/operations.sh"

refuse() { echo "error: $*" >&2; exit 2; }
lab() { "$here/lab" "$@"; }

common_usage() {
  cat <<END
  --package FILE  the .deb to test (default: builds one)
  --only LIST     the steps to run once the cluster is set up, with commas between them: ${steps[*]}
  --keep          leaves the lab running after a failure
The logs of a failure are kept in artifacts/${0##*/}.
END
}

read_options() { # the options that have a value, as a regular expression; the arguments
  local each valued=$1
  shift
  while [ $# -gt 0 ]; do
    case $1 in
      --keep) keep=1; shift ;;
      --help | -h) usage; exit ;;
      *)
        [[ $1 =~ ^--($valued)$ ]] || refuse "unknown option \"$1\"; see --help"
        [ -n "${2:-}" ] || refuse "$1 needs a value"
        printf -v "${1#--}" %s "$2"
        shift 2 ;;
    esac
  done
  for each in package from; do
    [ -n "${!each}" ] || continue
    [ -f "${!each}" ] || refuse "\"${!each}\" is not a package"
    printf -v $each %s "$(readlink -f "${!each}")"
  done
  [ -z "$only" ] || [ -n "${only//[, ]/}" ] || refuse "--only names no step"
  for each in ${only//,/ }; do [[ " ${steps[*]} " = *" $each "* ]] || refuse "\"$each\" is not a step; see --help"; done
}

type_on() { # machine, command of its user. The output is also in the file `typed`.
  echo "$(date -u +%T) $1\$ $2"
  timeout --foreground 20m "$here/lab" run "$1" "$2" </dev/null 2>&1 | tee typed || fail "the command fails on $1"
}

printed() { grep -qE "$1" typed || fail "the command has not printed \"$1\""; }

# The commands of the README. A script can give a machine further options with the function options_NAME.
create_cluster() {
  local each join
  type_on m1 "sudo mk init $(patiently) $(! declare -F options_m1 >/dev/null || options_m1)"
  join=$(grep -oE 'sudo mk join .*--control-plane' typed)
  for each in "${machines[@]:1}"; do
    type_on "$each" "$join $(patiently) $(! declare -F "options_$each" >/dev/null || "options_$each")"
    cp typed "joined-$each"
  done
  eventually "the administrator has a kubeconfig" fetch_credentials
  wait_for_cluster
}

wait_for_cluster() {
  local each
  for each in "${machines[@]}"; do
    eventually "the API server of $each is ready" request "${credentials[@]}" "https://$(lab address "$each"):6443/readyz"
  done
  eventually "all nodes are Ready" kube wait --for=condition=Ready nodes --all --timeout=20s
  eventually "all pods are ready" kube wait --for=condition=Ready pods -A --all --timeout=20s \
    --field-selector status.phase!=Failed,status.phase!=Succeeded
}

routes_use() { # device
  local each
  for each in "${machines[@]}"; do says "^$1 $1\$" lab root "$each" "ip route show proto 89 | cut -d' ' -f5 | xargs" || return 1; done
}

change_pod_network() { # name, the device that all routes must have afterwards
  type_on m1 "sudo mk init --pod-network $1 $(patiently)"
  printed "pod network is now $1"
  eventually "all routes to pods use $2" routes_use "$2"
}

# Prints what changes if a container of the namespace "default" restarts.
containers() {
  kube get pods --no-headers -o \
    'custom-columns=NAME:.metadata.name,UID:.metadata.uid,ID:..containerID,RESTARTS:..restartCount,SINCE:..state.running.startedAt'
}

check_no_restart() { # file with an earlier output of `containers`
  eventually "the pods can be listed" containers
  diff "$1" seen || fail "a container has restarted"
}

# A machine is a PID namespace, which ends where a real one would boot again.
reboot_machine() { # machine, the command if it is not the usual one
  local init command=${2:-sudo systemctl reboot} end=$((SECONDS + $(patience)))
  init=$(cut -d' ' -f1 "$MK_LAB/$1/pid")
  echo "$(date -u +%T) $1\$ $command"
  lab run "$1" "$command" </dev/null || true
  while [ -d "/proc/$init" ]; do
    ((SECONDS < end)) || fail "$1 does not shut down"
    sleep 1
  done
  echo "$(date -u +%T) $1 boots"
  lab plug "$1"
  eventually "the Node of $1 has its new boot" \
    says "$(lab root "$1" 'cat /proc/sys/kernel/random/boot_id')" kube get node "$1" -o 'jsonpath={.status.nodeInfo.bootID}'
}

# Each command has its own process group, so that all its helpers can be ended.
in_background() {
  set -m
  "$@" </dev/null &
  background+=($!)
  set +m
  disown
}

finish() {
  local status=$? each
  set +e
  for each in "${background[@]}"; do kill -- "-$each"; done 2>/dev/null
  if [ $status != 0 ] && [ -d "$MK_LAB" ]; then
    echo "✗ $step; logs: $results"
    rm -rf "$results"
    mkdir -p "$results"
    { kube get nodes,pods,events -A -o wide; timeout --foreground 3m "$here/lab" run m1 'sudo mk doctor'; } >"$results/cluster" 2>&1
    lab logs "$results"
    [ -z "$keep" ] || { echo "the lab goes on; to end it: MK_LAB=$MK_LAB $here/lab stop; rm -r $work"; return; }
  fi
  lab stop
  rm -rf "$work"
}

run_step() { # function
  local begin=$SECONDS
  echo "── $step"
  "$1"
  echo "✓ $step ($((SECONDS - begin))s)"
}

run_steps() {
  local passed=0
  [ "$(id -u)" = 0 ] || refuse "the machines need root; use sudo"
  MK_LAB=$(readlink -m "$MK_LAB") work=$(mktemp -d)
  trap finish EXIT
  [ -n "$package" ] || package=$("${here%/tests/*}/mk" package deb --quick --arch "$(uname -m)" --output "$work")
  cd "$work" || exit
  umask 022
  mkdir cluster
  run_step set_up
  for step in "${steps[@]}"; do
    [[ -z $only || ,${only// /}, = *,"$step",* ]] || continue
    run_step "step_${step//-/_}"
    passed=$((passed + 1))
  done
  echo "$passed passed, 0 failed, 0 skipped"
}
