#!/bin/sh
# Sets the host name to $0, and runs the arguments.
echo "$0" >/proc/sys/kernel/hostname && exec "$@"
