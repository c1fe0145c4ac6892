#!/bin/sh
# shellcheck disable=SC1007,SC2015,SC2034,SC2317,SC3013 # @ARRANGEMENT@ uses terminal and arrange, and dash has -ef
## What containerd runs in place of crun and runc.
## RuntimeGuards.cs replaces the words between two @, and removes the lines that start with ## or are meant for shellcheck.
##
## If /dev itself is a link, the runtime creates devices at its target on the node. If /dev/null is one, it opens the target as the
## output of the container. That and the read-only volumes are checked afterwards, because a volume can change at any time; the
## container has not started by then, and other containers cannot look into it.
##
## While a container is created, its process still has the root folder of the node. A working directory that links to it
## (/proc/PID/root) would give that to another process of the pod, so none is started meanwhile. The lock is in the current
## folder, which is that of the pod's shim. A process that the pod stops halfway has inherited the lock, and keeps it.
PATH="@COPIES@:$PATH"
## Fails, and writes the reason to the log from which containerd reads it.
refuse() { echo "{\"level\":\"error\",\"msg\":\"$1\"}" >>"$log"; exit 1; }
discard() { @RUNTIME@ --root "$root" delete --force "$last"; refuse "$1"; }
## On a busy node, containerd can start a second shim for a pod. Its folder is that of a container, and is removed with it.
enter_sandbox() { cd "${log%/*}/../$(sed -n 's/.*[{,]"io\.kubernetes\.cri\.sandbox-id":"\([0-9a-f]*\)".*/\1/p' "${log%/*}/config.json")" || exit; }
lock() {
  true 2>/dev/null >>runtime.lock || enter_sandbox
  exec 9>>runtime.lock && flock "$1" --wait 60 9 || refuse "another process of the pod has not finished starting"
}
arrange() { "@MK@" @COMMAND@ @RUNTIME@ "$bundle" || refuse "$1"; }
option= bundle= terminal=
for last; do
  case $option in
    --root) root=$last ;; --log) log=$last ;; --bundle) bundle=$last ;; --pid-file) file=$last ;; --console-socket) terminal=1 ;;
    --process) lock --shared ;;
  esac
  option=$last
done
[ -n "$bundle" ] || exec @RUNTIME@ "$@"
[ ! -L "$bundle/rootfs/dev" ] || refuse "/dev must not be a symbolic link in the image"
@OLDER_VERSION@
@ARRANGEMENT@
lock --exclusive
@RUNTIME@ "$@" && flock --unlock 9 || exit
read -r pid <"$file"
[ -c "/proc/$pid/fd/1" ] || [ "/proc/$pid/fd/1" -ef /proc/$$/fd/1 ] ||
  discard "/dev/null and /dev/pts must not be replaced by a volume"
# A pod can create very long lines, which mawk reads in quadratic time. The check refuses a mount table above 8 MB.
shorten() { cut -b -32768 "$@"; }
head -c 16000000 "/proc/$pid/mountinfo" | shorten |
  { shorten /proc/self/mountinfo | LC_ALL=C awk -f "${0%/*}/check-mounts.awk" "$bundle/config.json" /dev/fd/0 /dev/fd/3; } 3<&0 &&
  exit
[ $? != 3 ] || discard "the mount table of the container is too large: it has too many mounts, or their paths are too long (MiniKube's limit mount-table-per-container: 8 MB)"
discard "volumes must not be mounted at /, in /proc or /sys, or through symbolic links that change during the mount"
