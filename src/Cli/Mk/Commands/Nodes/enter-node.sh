#!/bin/sh
# For `sh -c`: lays $0/etc over /etc, and runs the other arguments in the folder $1, if the node has it.
# The overlay hides the mounts in /etc, so the node's CNI configuration is held as the current folder, and mounted again.
cd /etc/cni/net.d 2>/dev/null || true
mount -t overlay overlay -o "lowerdir=$0/etc:/etc" /etc || exit
[ "$PWD" != /etc/cni/net.d ] || mount --no-canonicalize --bind . /etc/cni/net.d
cd "$1" || cd / || exit
shift
exec "$@"
