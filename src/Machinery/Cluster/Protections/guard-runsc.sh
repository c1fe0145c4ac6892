#!/bin/sh
# shellcheck disable=SC1007
## What containerd runs in place of runsc.
## RuntimeGuards.cs replaces the words between two @, and removes the lines that start with ## or are meant for shellcheck.
##
## Disables gVisor's overlay, which prevents containerd from removing failed containers, and its file cache, which keeps old
## versions of Secrets in memory. Also limits gVisor's own logs, because a pod can fill them and they are not rotated.
## Fails, and writes the reason to the log from which containerd reads it.
refuse() { echo "{\"level\":\"error\",\"msg\":\"$1\"}" >>"$log"; exit 1; }
option= bundle=
for last; do
  case $option in
    --bundle) bundle=$last ;;
    --user-log) ln -sf /dev/null "$last"; mv -f "${last%/*}/gvisor_panic.log" "${last%/*}/gvisor_panic.old" 2>/dev/null ;;
  esac
  case $last in --log=*) log=${last#*=} ;; esac
  option=$last
done
[ -z "$bundle" ] || "@MK@" @COMMAND@ @RUNTIME@ "$bundle" ||
  refuse "with gVisor, volumes and the working directory must not be inside a volume, \
and no volume at the path of another one, at / or /dev, or in /proc or /sys"
## gVisor's shim does not tell it that a path of the form slice:prefix:name is meant for systemd.
[ -z "$bundle" ] || ! grep -qs '"cgroupsPath":"[^"/]*\.slice:' "$bundle/config.json" || set -- --systemd-cgroup "$@"
exec @RUNTIME@ --overlay2=none --dcache=0 "$@"
