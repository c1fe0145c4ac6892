#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of the script that sources this file.
# What `machine` and `../Machines/lab` make machines of. The functions act on the machine whose state is in $folder, whose files are in $root,
# and whose cgroups are called $name. A folder can hold further sets of namespaces, which are told apart by a suffix: the "side".

stock=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

# Prints "type mount-point options parent" for each hierarchy of cgroups. With v1, the machine's cgroup is below that of whoever starts it. With v2, a
# cgroup that has processes cannot pass controllers on, so it is below the root.
hierarchies() {
  awk 'NR == FNR { split($0, f, ":"); own[f[2]] = f[3]; next }
    $3 == "cgroup2" { print $3, $2, $4, "/" }
    $3 == "cgroup" { for (list in own) if (list != "" && index("," $4 ",", "," list ",")) print $3, $2, $4, own[list] }' /proc/self/cgroup /proc/mounts
}

create_cgroups() {
  hierarchies >"$folder/cgroups"
  while read -r _ point _ parent; do
    mkdir -p "$point$parent/$name/login"
    # With cgroup v1, a new cpuset has no processors.
    [ ! -f "$point/cpuset.cpus" ] || for file in {"$name","$name/login"}/cpuset.{cpus,mems}; do cat "$point$parent/${file##*/}" >"$point$parent/$file"; done
  done <"$folder/cgroups"
}

join_cgroups() { # [child]
  while read -r _ point _ parent; do echo $BASHPID >"$point$parent/$name${1:-}/cgroup.procs"; done <"$folder/cgroups"
}

# Process 1 of a namespace. It tells `launch` that it is up, and collects the orphans.
stay() {
  echo up >&3
  while :; do sleep 1000 & wait; done
}

boot_outside() {
  ip link set lo up
  mkdir "$folder/outside"
  "$stock/outside" "$folder/outside"
  stay
}

# Mounts the kernel's file systems in $root, which must be a mount point, and changes to it.
mount_kernel() {
  cd "$root" || return
  mount -t proc proc proc
  mount -t sysfs sysfs sys
  mount -t tmpfs -o mode=755 tmpfs run
  mount --rbind /dev dev
  grep -q ' /sys/fs/cgroup ' "$folder/cgroups" || mount -t tmpfs tmpfs sys/fs/cgroup
  while read -r type point options _; do
    mkdir -p ".$point/"
    mount -t "$type" -o "$options" "$type" ".$point"
    echo 1 >".$point/login/cgroup.procs"
  done <"$folder/cgroups"
}

become_init() { # host name
  hostname "$1"
  pivot_root . mnt
  exec /bin/bash -c "umount --lazy /mnt; $(declare -f stay); stay" "$name-init"
}

# Starts a command as process 1 of new namespaces, waits until it calls `stay`, and saves its pid with its start time.
launch() { # side, options of unshare, command
  local side=$1 parent
  shift
  : >"$folder/up$side"
  setsid unshare --net --mount --pid --fork --mount-proc "$@" </dev/null >>"$folder/log" 2>&1 3>"$folder/up$side" &
  parent=$!
  until [ -s "$folder/up$side" ]; do
    kill -0 $parent 2>/dev/null || { cat "$folder/log" >&2; return 1; }
    sleep 0.1
  done
  cut -d' ' -f1,22 "/proc/$(pgrep -P $parent)/stat" >"$folder/pid$side"
}

launch_machine() ( # command
  create_cgroups
  join_cgroups
  launch "" --uts --cgroup "$@"
)

pid_of() { # side: fails if it has ended
  local pid started
  read -r pid started <"$folder/pid$1" && [ "$(cut -d' ' -f22 "/proc/$pid/stat")" = "$started" ] && echo "$pid"
} 2>/dev/null

inside() { # command, which runs as root
  local pid
  pid=$(pid_of "") || { echo "error: $name is not running" >&2; return 1; }
  (join_cgroups /login; exec nsenter --target "$pid" --net --mount --pid --uts --cgroup env -i PATH=/usr/sbin:/usr/bin "$@")
}

# Runs a shell command with the network of a side and the files of this machine. What it leaves running ends with the side.
beside() { # side, command
  local pid
  pid=$(pid_of "$1") || { echo "error: $name is not running" >&2; return 1; }
  nsenter --target "$pid" --net --mount --pid env --chdir="$PWD" no_proxy='*' NO_PROXY='*' sh -ec "$2"
}

halt() { # side: kills all its processes at once
  local pid
  if pid=$(pid_of "$1"); then kill -KILL "$pid" 2>/dev/null || ! pid_of "$1" >/dev/null; fi
  while pid_of "$1" >/dev/null; do sleep 0.1; done
}

# The parent of process 1 is in the cgroups too, and ends a moment later.
halt_machine() {
  halt ""
  [ ! -f "$folder/cgroups" ] || while read -r _ point _ parent; do
    for _ in {1..50}; do
      if [ ! -d "$point$parent/$name" ] || find "$point$parent/$name" -depth -type d -delete 2>/dev/null; then break; fi
      sleep 0.1
    done
  done <"$folder/cgroups"
}
