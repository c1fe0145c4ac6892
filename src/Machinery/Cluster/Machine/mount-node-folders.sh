#!/bin/sh
# Mounts the folders of a node at their standard paths, and prints why any is left out. See NodeFolders.cs.
#   mount-node-folders.sh RECORD cover|spare [OWN STANDARD]...
# RECORD lists the mount points that had to be created. With "spare", it stops at the first path that is in use.
record=$1 mode=$2; shift 2
umask 022
create() {
  [ ! -e "$1" ] || return 0
  create "$(dirname "$1")" || return
  echo "$1" >>"$record" && sync "$record"
  mkdir "$1"
}
is_in_use() { [ -L "$1" ] || [ -n "$(find "$1" ! -type d -print -quit)" ]; }
show() {
  # shellcheck disable=SC3013 # dash has -ef
  [ ! "$1" -ef "$2" ] || return 0
  create "$2" || return
  # The mount of a folder that has been deleted.
  [ "$(stat -c %h "$2")" != 0 ] || umount --lazy "$2"
  if [ "$mode" = spare ] && is_in_use "$2"; then
    echo "$2 has files of other software, and is left alone; pods that name it get $1"
    mode=stopped
  fi
  [ "$mode" != stopped ] || return 0
  # Both places then have the same mounts, whichever path is used to make or remove one.
  mount --make-shared "$(findmnt --first-only --noheadings --output TARGET --target "$1")" && mount --rbind "$1" "$2"
}
while [ $# -gt 0 ]; do
  show "$1" "$2" 2>&1
  shift 2
done
