#!/bin/sh -e
# disk-image.sh FOLDER BYTES TARGET NAMESPACE persistent|ephemeral|check
# The lock guards against a script left running by a killed kubelet. The image is renamed only after formatting. A node in a container has
# to create the device files, and another mount can take the free device first. A pod can keep a deleted image open, and no quota counts
# it. So the image is mounted through a link that is named after the namespace and the parent folder, by which such images are counted.
cd "$1"; size=$2 target=$3 link=used-by-$4-$(dirname "$1" | md5sum | cut -c 1-8).img
exec 9<.; flock 9
[ -e /dev/loop-control ] || mknod -m 600 /dev/loop-control c 10 237 || true
is_mounted() { [ "$(stat -c %d "$target")" != "$(stat -c %d "$target/..")" ]; }
retry() { for pause in 0.02 0.05 0.1 0.2 0.5; do "$@" 2>/dev/null && return; sleep $pause; done; "$@"; }
format() {
  [ ! -e disk.img ] || return 0
  rm -f disk.new; truncate -s "$size" disk.new; chmod 600 disk.new
  output=$(mkfs.ext4 -q -m 0 "$@" disk.new 2>&1) || { code=$?; echo "$output" >&2; exit $code; }
  mv disk.new disk.img
}
check_deleted() {
  # shellcheck disable=SC2126 # grep -c would print one count for each file
  [ "$(grep -sF "/$link (deleted)" /sys/block/loop*/loop/backing_file | wc -l)" -le "$1" ] || { echo "$2" >&2; return 1; }
}
mount_loop() {
  free=$(losetup --find) || return; free=${free%% *}
  [ -e "$free" ] || mknod -m 600 "$free" b 7 "${free#/dev/loop}"
  mount -t ext4 -o "loop,$1" "$link" "$target"
}
attach() { [ -e "$link" ] || ln disk.img "$link"; retry mount_loop "$1"; }

persistent() {
  format -E lazy_journal_init; sync .
  is_mounted || { retry check_deleted 0 "a deleted volume of this namespace is still in use"; attach nodev,nosuid; }
  umask 0; mkdir -p "$target/data"
}

# A discarded image that is kept open takes no space, but a loop device. An agent that mounts the node's root folder can keep one for each
# pod of the node, so the limit is higher than that. Direct I/O keeps data from being cached twice.
ephemeral() {
  ! is_mounted || exit 0
  check_deleted 256 "the disks of too many finished pods of this namespace are still open or mounted on this node"
  format -b 4096 -i 4096 -I 256 -O ^has_journal,^resize_inode,sparse_super2 -E lazy_itable_init,num_backup_sb=0
  attach discard,noinit_itable
  losetup --direct-io=on "$(losetup --noheadings --output NAME --associated disk.img)" || true
}

# Exit code 4 means that errors remain. Code 8 has many causes, so it counts only if the superblock is missing.
check() {
  [ -z "$(losetup --associated disk.img)" ] || exit 0
  code=0; output=$(LC_ALL=C e2fsck -y disk.img 2>&1) || code=$?
  case $code:$output in
    [0-3]:*) exit 0 ;;
    *"No space left"*) ;;
    [4-7]:* | 8:*"Bad magic number in super-block"* | 8:*"zero-length partition"*) rm -f "$link" disk.img; exit 0 ;;
  esac
  echo "e2fsck failed with exit code $code: $(echo "$output" | tail -n 3)" >&2; exit 1
}

"$5"
