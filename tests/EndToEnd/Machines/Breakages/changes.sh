#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are shared with the generators and with trial.sh.
# Turns a seed into one change. A generator looks at the running cluster, changes nothing, and sets these variables:
#   change     what it does, in words
#   make undo  shell commands for root on $machine. `undo` must also work after a remedy, or after the cluster has healed itself
#   affected   the machines of which the doctor must name one (default: $machine)
#   settle     the seconds until the first reading
# It may use $machine and $peer, which the seed has picked.

# shellcheck source=tests/EndToEnd/Machines/Breakages/network-faults.sh
. "$here/Breakages/network-faults.sh"
# shellcheck source=tests/EndToEnd/Machines/Breakages/machine-faults.sh
. "$here/Breakages/machine-faults.sh"
# shellcheck source=tests/EndToEnd/Machines/Breakages/harmless.sh
. "$here/Breakages/harmless.sh"

# Seeds take the generators in turn, so that a short range has them all. Those with many possible changes appear more often.
faults=(drop_port freeze_process set_link_down remove_route stop_process remove_folder remove_rule drop_large_packets
  drop_port freeze_process set_link_down remove_route drop_port remove_folder remove_rule fill_disk
  drop_port freeze_process stop_process)
harmless_changes=(fail_unit gate_pod roll_out drop_unused_port finish_job cordon_node add_route add_link add_rule remove_other_folder
  freeze_other_process run_long_init_container scale_to_zero claim_unused_volume end_pod_slowly use_half_the_disk)

# Prints one line of its input. The choice depends only on the seed, the question and the number of lines.
pick_line() { # question
  local lines digest
  mapfile -t lines
  [ ${#lines[@]} -gt 0 ] || fail "seed $seed finds no $1 on $machine" >&2
  digest=$(md5sum <<<"$seed $1")
  echo "${lines[16#${digest:0:8} % ${#lines[@]}]}"
}

pick() { printf '%s\n' "${@:2}" | pick_line "$1"; } # question, choices

# Sets $pod_name, $pod_pid and $pod_shim to those of a server in a pod on $machine. The witness's is picked most often.
pick_pod() {
  local line
  line=$(processes_of "$machine" | servers_in_pods | sed '/^witness/p' | pick_line pod)
  read -r pod_name pod_pid pod_shim <<<"$line"
}

generate_change() {
  local index=$((${seed#h} - 1))
  machine=$(pick machine "${machines[@]}")
  peer=$(printf '%s\n' "${machines[@]}" | grep -vx "$machine" | pick_line peer)
  affected=$machine settle=4
  case $seed in
    h*) "${harmless_changes[index % ${#harmless_changes[@]}]}" ;;
    *) "${faults[index % ${#faults[@]}]}" ;;
  esac
}

run_as_root() { # machine, shell command
  timeout --foreground 2m "$here/lab" root "$1" "export KUBECONFIG=/var/lib/mk/conf/admin.conf; $2" </dev/null
}

# The way back is kept in a file, so that the next run can undo the change of one that was killed.
make_change() {
  printf '%s\n' "$machine" "$undo" >undo
  run_as_root "$machine" "$make"
}

undo_change() {
  [ -f undo ] || return 0
  run_as_root "$(head -n 1 undo)" "set +e; $(tail -n +2 undo)" || true
  rm undo
}
