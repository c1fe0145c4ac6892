#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `lab`, which sources this file.
# The disks of a lab's machines: files with ext4 in them. The functions act on the selected machine.

# Without barriers, what a machine synchronizes reaches the file, but need not reach the real disk.
# The loop device ends with the mount namespace of the caller.
mount_disk() { mount -o loop,nobarrier,noinit_itable,errors=remount-ro "$folder/disk" "$root"; }

# A new mount would otherwise get the same file system, with its page cache.
wait_for_release() {
  for _ in {1..1200}; do
    [ -n "$(losetup --associated "$folder/disk")" ] || return 0
    sleep 0.1
  done
  fail "the disk of $machine is still in use"
}

require_off() { ! pid_of "" >/dev/null || fail "$machine is running; switch it off first"; }

on_disk() { # shell command
  local status=0
  require_off
  unshare --mount --net --pid --fork "$self" enter_disk "$machine" "$1" || status=$?
  wait_for_release
  return $status
}

enter_disk() { # machine, shell command
  select_machine "$1"
  mount_disk
  exec env -i PATH=/usr/sbin:/usr/bin chroot "$root" bash -ec "$2"
}

select_copy() { # name
  [[ $1 =~ ^[a-z0-9-]+$ ]] || fail "\"$1\" is not a name for a disk; use lowercase letters, digits and dashes"
  copy=$lab/$1.disk
}

copy_disk() { cp --sparse=always --remove-destination "$1" "$2"; }

save() { # name
  require_off
  select_copy "$1"
  copy_disk "$folder/disk" "$copy"
}

restore() { # name
  require_off
  select_copy "$1"
  [ -f "$copy" ] || fail "no disk was saved as \"$1\""
  mkdir -p "$root"
  copy_disk "$copy" "$folder/disk"
  on_disk "echo $machine >/etc/hostname
    printf '127.0.0.1 localhost\n127.0.1.1 $machine\n' >/etc/hosts
    printf '%032d\n' ${machine#m} >/etc/machine-id"
}

# Shuts the file system down without writing its journal or its page cache. Refuses any file system but the machine's own.
shut_disk_down() { # process 1
  perl - "$1" "$(losetup --noheadings --output NAME --associated "$folder/disk")" <<'END'
my ($init, $device) = @ARGV;
my ($EXT4_IOC_SHUTDOWN, $NOLOGFLUSH) = (0x8004587D, pack("I", 2));
open(my $top, "<", "/proc/$init/root") or die "error: cannot open the files of the machine: $!\n";
-b $device && (stat $top)[0] == (stat $device)[6] or die "error: the machine does not run from its own disk\n";
ioctl($top, $EXT4_IOC_SHUTDOWN, $NOLOGFLUSH) or die "error: cannot shut the file system down: $!\n";
END
}

break_disk() {
  local device
  device=$(losetup --noheadings --output NAME --associated "$folder/disk")
  [ -b "$device" ] || fail "$machine is not running"
  echo "lab break-disk" >"/sys/fs/ext4/${device##*/}/trigger_fs_error"
}

# Uses the hierarchy of cgroup v2, which systemd also mounts beside those of v1. A process that is frozen there can still be killed.
freeze() { # 1 or 0
  local type point parent
  while read -r type point _ parent; do [ "$type" != cgroup2 ] || echo "$1" >"$point$parent/$name/cgroup.freeze"; done <"$folder/cgroups"
}

# The processes are frozen, so that none sees its disk fail. Their parents outside of the machine must thaw to collect them.
cut_power() (
  init=$(pid_of "")
  trap 'freeze 0' EXIT
  freeze 1
  shut_disk_down "$init"
  kill -KILL "$init"
  while [ -e "/proc/$init/root" ]; do sleep 0.05; done
  sleep 0.1
)
