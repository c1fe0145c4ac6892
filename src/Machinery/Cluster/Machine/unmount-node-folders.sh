#!/bin/sh
# Undoes mount-node-folders.sh. A mount of another folder stays, and so does a mount point that has files by now.
#   unmount-node-folders.sh RECORD [OWN STANDARD]...
record=$1; shift
while [ $# -gt 0 ]; do
  # shellcheck disable=SC3013 # dash has -ef
  if [ "$1" -ef "$2" ] && [ "$(realpath "$1")" != "$(realpath "$2")" ]; then umount --lazy "$2"; fi
  shift 2
done
[ -e "$record" ] || exit 0
LC_ALL=C sort --reverse --unique "$record" | xargs rmdir
rm "$record"
