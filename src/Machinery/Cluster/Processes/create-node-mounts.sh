#!/bin/sh
# Creates the mount namespaces that are missing. See NodeMounts.cs.
#   create-node-mounts.sh FOLDER STATE NAME...
folder=$1 state=$2; shift 2
mkdir -p "$folder" && { mountpoint -q "$folder" || mount --bind --make-private "$folder" "$folder"; } &&
  mount --make-shared "$(findmnt --first-only --noheadings --output TARGET --target "$state")" || exit
# shellcheck disable=SC2016 # The shell in the new namespace expands it.
prepare='list=/sys/fs/cgroup/unified/cgroup.controllers; [ ! -e $list ] || mount --bind /dev/null $list && mount --make-rshared /'
for name; do
  mountpoint -q "$folder/$name" && continue
  touch "$folder/$name"
  for cpu in $(seq 0 $(($(nproc --all) - 1))); do
    taskset -c "$cpu" unshare --mount="$folder/$name" --propagation=slave sh -c "$prepare" && continue 2
  done
  exit 1
done
