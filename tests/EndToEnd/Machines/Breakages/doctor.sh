#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are shared with trial.sh.
# Runs the doctor as a user does, and reads its first finding.

# The doctor remembers some harms, such as restarts and evictions, for two minutes.
memory_seconds=150

# Without a login, which would itself wait for a frozen D-Bus.
as_user() { # machine, command
  timeout --foreground 3m "$here/lab" root "$1" "cd /home/user; sudo --user user --set-home bash -c ${2@Q}" </dev/null
}

# Sets $doctor_exit, and $finding to the lines of the first harm.
run_doctor() { # machine, file for the output
  doctor_exit=0
  as_user "$1" 'sudo mk doctor' >"$2" 2>&1 || doctor_exit=$?
  finding=$(awk 'found && !/^ / { exit } /^✗ / { found = 1 } found' "$2")
}

wait_for_doctor() { # machine, file for the output
  local end=$((SECONDS + memory_seconds)) pause=2
  while run_doctor "$@"; ((doctor_exit != 0)); do
    ((SECONDS < end)) || return 1
    sleep $pause
    pause=$((pause < 12 ? pause + 3 : pause))
  done
}

finding_names() { # machines
  local each
  for each; do ! grep -qwF -e "$each" -e "${addresses[$each]}" <<<"$finding" || return 0; done
  return 1
}

# Sets $fix to the text of the finding's fix, and $fix_command and $fix_machine if it can be typed.
read_fix() { # the doctor's machine
  fix=$(sed -n '/^    fix: /{s///p;q}' <<<"$finding")
  fix_machine=$1 fix_command=${fix%%; *}
  if [[ $fix_command =~ ^on\ (m[1-8]):\ (.*) ]]; then
    fix_machine=${BASH_REMATCH[1]} fix_command=${BASH_REMATCH[2]}
  fi
  [[ $fix_command =~ ^(sudo|mk|kubectl)\  ]] || fix_command=""
}

type_fix() {
  if [[ $fix_command = *reboot* ]]; then
    (reboot_machine "$fix_machine" "$fix_command")
  else
    echo "$fix_machine\$ $fix_command"
    as_user "$fix_machine" "$fix_command"
  fi
}
