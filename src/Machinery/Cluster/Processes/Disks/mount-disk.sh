#!/bin/sh
# Mounts the file $1 on the folder $2.
set -e
[ -e /dev/loop-control ] || mknod /dev/loop-control c 10 237
free=$(losetup --find); free=${free%% *}
[ -e "$free" ] || mknod "$free" b 7 "${free#/dev/loop}"
mount -o loop "$1" "$2"
