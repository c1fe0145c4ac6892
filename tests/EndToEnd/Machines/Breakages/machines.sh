#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `breakages`.
# Looks into the machines and their pods through their namespaces. That costs little, and works however the cluster is broken.

# Prints the machine's process 1. The start time shows whether its pid now belongs to another process.
init_of() { # machine
  local init started fields
  read -r init started <"$MK_LAB/$1/pid" && read -ra fields <"/proc/$init/stat" && [ "${fields[21]}" = "$started" ] && echo "$init"
}

proc_of() { echo "/proc/$(init_of "$1" || echo none)/root/proc"; } # machine: prints the path of its /proc

on_machine() { # machine, command
  local init
  init=$(init_of "$1") || return 1
  nsenter --target "$init" --net --mount --pid env PATH=/usr/sbin:/usr/bin "${@:2}"
}

# Runs a program of this machine. A process is a path such as /proc/1.
in_network_of() { nsenter --net="$1/ns/net" "${@:2}"; } # process, command

in_container_of() { nsenter --net="$1/ns/net" --mount="$1/ns/mnt" /bin/busybox sh -ec "$2"; } # process, shell command

# Prints "pid parent state name arguments" for each process.
processes_of() { on_machine "$1" ps -eo pid=,ppid=,state=,comm=,args=; } # machine

# Reads the output of `processes_of`. Prints "name pid shim" for the servers in pods: the witness's, and the add-ons.
servers_in_pods() {
  awk '$4 == "containerd-shim" { shims[$1] }
    $4 ~ /^mk-/ || / -r witness$/ { name[$1] = $4 ~ /^mk-/ ? $4 : "witness"; parent[$1] = $2 }
    END { for (pid in name) if (parent[pid] in shims) print name[pid], pid, parent[pid] }' | sort
}

address_of() { # process in a pod
  in_network_of "$1" ip -4 -brief address show eth0 | awk '{ sub("/.*", "", $3); print $3 }'
}
