#!/bin/sh -e
# mount-disk.sh DISK TARGET TYPE OPTIONS ro|rw
# The lock guards against a script left running by a killed kubelet. blkid exits with 2 both for a blank disk and for one that it cannot
# read. fsck sets bit 4 if errors remain.
disk=$1 target=$2 type=$3 options=$4 access=$5
exec 9<"$disk"; flock 9
! mountpoint -q "$target" || exit 0
code=0; blkid --probe "$disk" >/dev/null || code=$?
if [ $code = 2 ]; then
  head -c 1M "$disk" >/dev/null
  [ "$access" = rw ] || { echo "cannot mount unformatted disk $disk as it is read-only" >&2; exit 1; }
  case $type in ext?) "mkfs.$type" -q -m 0 "$disk" ;; *) "mkfs.$type" "$disk" ;; esac </dev/null >&2
elif [ $code != 0 ]; then
  echo "blkid cannot tell what is on $disk (exit code $code)" >&2; exit 1
elif [ "$access" = rw ] && command -v "fsck.$type" >/dev/null; then
  code=0; output=$("fsck.$type" -a "$disk" 2>&1) || code=$?
  [ $((code & 4)) = 0 ] || { echo "fsck found errors on $disk but could not correct them: $output" >&2; exit 1; }
fi
mount -t "$type" -o "$options" "$disk" "$target"
