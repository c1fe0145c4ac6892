#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are shared with `breakages`, changes.sh and doctor.sh.
# The trial of one seed: change, compare the doctor with the witness, follow the fix, undo, and recover.

# shellcheck source=tests/EndToEnd/Machines/Breakages/doctor.sh
. "$here/Breakages/doctor.sh"

max_rounds=4
# How long the witness may stay harmed after a remedy, or after the change is undone.
healing_seconds=60
columns=(seed change doctor-on witness why exit first-finding agreement remedy seconds)

note() { echo "$(date -u +%T) $*"; }

note_reading() { note "the witness: $(grep . harms || echo well)"; }

# Runs the doctor between two readings. Sets $verdict and $why, and fails if the readings differ.
observe_both() { # round
  verdict=well
  witness_is_well all || verdict=harmed
  why=$(<harms)
  note_reading

  run_doctor "$doctor_machine" "$folder/doctor-$1"
  note "the doctor exits with $doctor_exit: $finding"

  local second=well
  if [ $verdict = harmed ]; then
    harms_are_gone || second=harmed
  elif ((doctor_exit == 0)); then
    witness_is_well traffic || second=harmed
  else
    witness_is_well all || second=harmed
  fi
  note_reading
  [ $second = $verdict ]
}

# Sets $agreement.
compare() {
  local round was_harmed=""
  for ((round = 1; ; round++)); do
    sleep "$settle"
    ! observe_both $round || break
    ((round < max_rounds)) || { agreement=unsettled; return; }
    was_harmed=1 settle=4
  done

  # A harm that has healed by itself may still be in the doctor's memory.
  if [[ -n $was_harmed && $verdict = well && $doctor_exit = 1 ]]; then
    wait_for_doctor "$doctor_machine" "$folder/doctor-later" || true
  fi
  [[ -z $was_harmed || $verdict = harmed ]] || why="healed by itself"

  # shellcheck disable=SC2086 # a list of machines
  case $verdict:$doctor_exit in
    well:0) agreement=agree ;;
    well:1) agreement=false-alarm ;;
    harmed:0) agreement=missed ;;
    harmed:1) if finding_names $affected; then agreement=agree; else agreement=wrong-machine; fi ;;
    *) agreement=doctor-failed ;;
  esac
}

# Sets $remedy. Advice in words is followed by undoing the change.
follow_remedy() {
  local kind=command depth=all
  remedy=-
  [[ $verdict = harmed && $doctor_exit = 1 ]] || return 0

  read_fix "$doctor_machine"
  [ -n "$fix" ] || { remedy=none; return; }

  if [ -n "$fix_command" ]; then
    type_fix || kind=failed-command
  else
    kind=words
    undo_change
    [[ $why = *store* ]] || depth=pods
  fi
  remedy=$kind:cured
  wait_for_witness $healing_seconds $depth || remedy=$kind:not-cured
  note_reading
}

# Waits until the witness and the doctor are well, or else builds a new cluster.
recover() { # folder for the evidence, how far the witness goes
  if wait_for_witness $healing_seconds "${2:-pods}"; then
    # Evicted pods stay until somebody deletes them.
    [[ ${change:-} != fill* ]] || kube delete pods -A --field-selector status.phase=Failed >/dev/null || true
    ! wait_for_doctor "${doctor_machine:-m1}" "$1/doctor-after" || return 0
  fi

  cp harms "$1/harms-after"
  lab logs "$1/logs" || true
  quietly "the cluster has not recovered, and is built again; see $1" build_cluster
  wait_for_doctor m1 "$1/doctor-new" || fail "the doctor finds a harm on a new cluster: $finding"
}

# Adds a line to the results. The file keeps the lines of earlier runs.
record() { # seconds
  local harms fields
  harms=$(awk 'NR <= 3 { printf "%s%s", (NR > 1 ? "; " : ""), $0 } END { if (NR > 3) printf "; and %d more", NR - 3 }' <<<"$why")
  fields=("$seed" "$change" "$doctor_machine" "$verdict" "${harms:--}" "$judged_exit" "${judged_finding:--}" "$agreement" "$remedy" "$1")
  [ -f "$results/results.tsv" ] || (IFS=$'\t'; echo "${columns[*]}") >"$results/results.tsv"
  (IFS=$'\t'; echo "${fields[*]}") | tee -a this-run.tsv >>"$results/results.tsv"
  echo "$seed: $change: $verdict, exit $judged_exit, $agreement, remedy $remedy ($1s)"
}

try_seed() {
  local begin=$SECONDS folder=$results/$seed judged_exit judged_finding depth=pods
  rm -rf "$folder"
  mkdir "$folder"
  generate_change
  doctor_machine=$(pick doctor "${machines[@]}")

  {
    note "$change"
    echo "$make"
    if make_change; then
      compare
      follow_remedy
    else
      verdict=- why="" doctor_exit=- finding="" agreement=not-made remedy=-
    fi
    undo_change
    note "the change is undone"
  } >"$folder/log" 2>&1
  judged_exit=$doctor_exit judged_finding=${finding%%$'\n'*}

  # New pods have just been tried, unless a harm lasted until now.
  [[ $verdict != well && $remedy != *:cured ]] || depth=traffic
  recover "$folder" $depth
  record $((SECONDS - begin))
}
