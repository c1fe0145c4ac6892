#!/bin/sh
# Runs the arguments in the cgroup $0, or in the current one if that is not possible.
{ mkdir -p "$0" && echo $$ >"$0/cgroup.procs"; } 2>/dev/null; exec "$@"
