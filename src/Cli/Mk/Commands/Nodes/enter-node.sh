#!/bin/sh
# For `sh -c`: lays $0/etc over /etc, and runs the other arguments in the folder $1, if the node has it.
mount -t overlay overlay -o "lowerdir=$0/etc:/etc" /etc || exit
cd "$1" || true
shift
exec "$@"
