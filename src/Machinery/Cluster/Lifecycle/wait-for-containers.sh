#!/bin/sh
# Waits up to ten seconds until no process is in the cgroup of a pod.
for _ in $(seq 100); do grep -qsE ':/mk/[^/]+/kubepods' /proc/[0-9]*/cgroup || break; sleep 0.1; done
