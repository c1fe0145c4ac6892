#!/usr/bin/env bash
# seal.sh COMMAND...: runs COMMAND with its own network, processes, mounts, /run and cgroups, so that it can start a cluster beside
# another one. MK_TWIN_WORK names its scratch folder. When COMMAND ends, so does everything that it started, and the folder is removed.
set -euo pipefail

if [ -z "${MK_TWIN_WORK:-}" ]; then
  MK_TWIN_WORK=$(mktemp -d /var/lib/mk-twin.XXXXXX)
  export MK_TWIN_WORK
  chmod 755 "$MK_TWIN_WORK"
  # shellcheck disable=SC2317 # The trap calls it.
  clean_up() {
    for tree in $(findmnt -rno TARGET -t cgroup,cgroup2); do
      group=$tree/${MK_TWIN_WORK##*/}
      # After an interrupt, the last processes may still be exiting.
      for _ in 1 2 3 4 5; do
        if [ ! -d "$group" ] || find "$group" -depth -type d -delete 2>/dev/null; then break; fi
        sleep 1
      done
    done
    rm -rf --one-file-system "$MK_TWIN_WORK"
  }
  trap clean_up EXIT
  # unshare ignores SIGTERM. When it is killed, so are all processes in its namespace.
  unshare --net --mount --pid --uts --ipc --fork --kill-child --mount-proc "$0" "$@" &
  sealed=$!
  trap 'kill -KILL "$sealed"' INT TERM HUP
  wait "$sealed"
  exit
fi

ip link set lo up
for folder in /run /var/log /var/lib/cni /var/lib/kubelet; do
  mkdir -p "$folder"
  mount -t tmpfs -o mode=755 none "$folder"
done

for tree in $(findmnt -rno TARGET -t cgroup,cgroup2); do
  group=$tree/${MK_TWIN_WORK##*/}
  mkdir "$group"
  for file in cpuset.cpus cpuset.mems; do
    [ ! -e "$tree/$file" ] || cat "$tree/$file" >"$group/$file"
  done
  # On a busy machine, the cluster gets as much CPU time as its sixteen or so processes would without a common cgroup.
  [ ! -e "$group/cpu.shares" ] || echo $((16 * 1024)) >"$group/cpu.shares"
  echo $$ >"$group/cgroup.procs"
  mount --bind "$group" "$tree"
done

# The original kubelet insists on these settings of the whole kernel. It is shown copies.
for pair in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1; do
  copy=$(mktemp -p "$MK_TWIN_WORK")
  echo "${pair#*=}" >"$copy"
  mount --bind "$copy" "/proc/sys/${pair%=*}"
done

# Without a cgroup namespace, containerd would not find the cgroups of containers, and would miss their OOM kills.
# The shell stays as the first process, because it reaps orphans.
unshare --cgroup "$@" &
wait $!
