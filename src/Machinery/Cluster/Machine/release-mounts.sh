#!/bin/sh
# Reveals the list of cgroup controllers $0, if prepare-mounts.sh has hidden it.
[ ! -c "$0" ] || umount "$0"
