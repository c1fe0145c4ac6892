#!/bin/sh
# The commands of mk's systemd units. mk keeps a copy in STATE/systemd.
#   supervise.sh RECORDS VERB ARGUMENTS...
# RECORDS is a folder in /run, so it is empty after a reboot, and a full disk does not prevent a start.
records=$1 verb=$2 state=${0%/*/*}
shift 2
mkdir -p "$records"

# ExecStart: records the pid, its start time and the number of restarts, and becomes the process.
run() { # name log command...
  name=$1 log=$2 restarts=-1
  shift 2
  echo "The log is in $log; read it with: mk logs $name"
  mkdir -p "${log%/*}"
  exec >>"$log" 2>&1
  rm -f "$state/run/$name.stopped" "$state/run/$name.paused" "$records/$name.halting"
  [ ! -e "$records/$name.started" ] || read -r _ _ restarts <"$records/$name.started"
  echo "$$ $(cut -d' ' -f22 /proc/$$/stat) $((restarts + 1))" >"$records/$name.new"
  mv "$records/$name.new" "$records/$name.started"
  [ -e "$records/prepared" ] || { echo "the machine is not prepared yet; see journalctl -u mk-prepare"; exit 1; }
  case $name in haproxy-*) use_copy haproxy ;; esac
  exec "$@"
}

# Puts a copy of a program first on the PATH. SELinux confines the original HAProxy by its label, and denies it our ports.
# The copy is checked at each start, so a restart picks up a new package. Without a working copy, the original runs.
use_copy() { # program
  original=$(command -v "$1") || return 0
  copy=$state/runtimes/$1
  if ! [ -x "$copy" ] || ! cmp -s "$original" "$copy"; then
    { mkdir -p "${copy%/*}" && rm -f "$copy" && cp "$original" "$copy"; } || return 0
  fi
  ! "$copy" -v >/dev/null 2>&1 || PATH=${copy%/*}:$PATH
}

# ExecStop: the process still runs only if somebody has asked systemd to stop it.
halt() { # name
  [ -z "${MAINPID:-}" ] || touch "$records/$1.halting"
}

# ExecStopPost: cancels the restart of a process that mk has stopped or killed, and records any other end as a failure.
ended() { # name log unit
  if [ -e "$records/$1.halting" ]; then
    rm -f "$records/$1.failed" "$records/$1.halting"
    touch "$state/run/$1.stopped" || true
  elif [ -e "$state/run/$1.stopped" ]; then
    rm -f "$records/$1.failed"
    systemctl stop --no-block "$3"
  else
    (umask 077; tail -c 16384 "$2" >"$records/$1.tail")
    # Whoever may read the logs may know why a process has ended.
    chown --reference="$state/logs" "$records/$1.tail"
    echo "${EXIT_CODE:-exited} ${EXIT_STATUS:-1}" >"$records/$1.new"
    mv "$records/$1.new" "$records/$1.failed"
  fi
}

# Once after each boot.
prepare() { # mk
  [ ! -e "$records/prepared" ] || return 0
  "$1" prepare --state "$state" && touch "$records/prepared"
}

trim_logs() { # largest-size
  while :; do
    # shellcheck disable=SC2016 # the inner shell expands it
    find "$state/logs" -maxdepth 1 -type f -name '*.log' -size "+$(($1 - 1))c" -exec sh -c 'tail -c 8M "$0" >"$0.1"; : >"$0"' {} \;
    sleep 10
  done
}

is_shutting_down() { [ "$(systemctl is-system-running)" = stopping ]; }

# At a shutdown, while all processes still run: the kubelet stops the pods, and exits. The signal tells it whether another node can take them.
shut_down() { # seconds unit-of-kubelet node mk kubeconfig
  is_shutting_down || return 0
  kubelet=$(systemctl show --property=MainPID --value "$2")
  [ "${kubelet:-0}" != 0 ] || return 0
  signal=RTMIN+6
  ! timeout 20 "$4" get nodes --kubeconfig "$5" --no-headers | awk -v own="$3" '$1 != own && $2 == "Ready"' | grep -q . || signal=RTMIN+5
  kill -s CONT "$kubelet"
  kill -s "$signal" "$kubelet"
  deadline=$(($(uptime_seconds) + $1))
  while kill -0 "$kubelet" 2>/dev/null; do
    # Its pods have had their time, so they get no more.
    [ "$(uptime_seconds)" -lt "$deadline" ] || { touch "$records/pods-overdue"; break; }
    sleep 0.2
  done
  return 0
}

# At a shutdown, after containerd has stopped: ends the containers that no kubelet has stopped. Nothing records their ends, so they start again
# after the boot. systemd itself would wait 90 seconds for the shims, and for each container that ignores SIGTERM.
end_pods() { # seconds unit-of-containerd
  is_shutting_down || return 0
  main_processes | while read -r pid; do kill -TERM "$pid" 2>/dev/null; done
  deadline=$(($(uptime_seconds) + $1))
  while [ ! -e "$records/pods-overdue" ] && has_containers && [ "$(uptime_seconds)" -lt "$deadline" ]; do sleep 0.5; done
  { processes_in kubepods.slice; processes_in "system.slice/$2"; } | while read -r pid; do kill -KILL "$pid" 2>/dev/null; done
  return 0
}

# The processes of containers whose parent is the runtime. The end of a sandbox's process can kill the others, so that one is left out.
main_processes() {
  all=" $(processes_in kubepods.slice | tr '\n' ' ')"
  for pid in $all; do
    { read -r program <"/proc/$pid/comm" && read -r status <"/proc/$pid/stat"; } || continue
    parent=${status##*) ? }
    case $all in *" ${parent%% *} "*) ;; *) [ "$program" = pause ] || echo "$pid" ;; esac
  done 2>/dev/null
}

# The process of a sandbox does not count, because it ignores SIGTERM.
has_containers() {
  for pid in $(processes_in kubepods.slice); do
    if read -r program <"/proc/$pid/comm" && [ "$program" != pause ]; then return 0; fi
  done 2>/dev/null
  return 1
}

uptime_seconds() { cut -d. -f1 /proc/uptime; }

processes_in() { find "/sys/fs/cgroup/$1" "/sys/fs/cgroup/systemd/$1" -name cgroup.procs -exec cat {} + 2>/dev/null; }

case $verb in
  run) run "$@" ;;
  halt) halt "$@" ;;
  ended) ended "$@" ;;
  prepare) prepare "$@" ;;
  trim-logs) trim_logs "$@" ;;
  shut-down) shut_down "$@" ;;
  end-pods) end_pods "$@" ;;
  *) echo "error: unknown command \"$verb\"" >&2; exit 2 ;;
esac
