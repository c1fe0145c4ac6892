using System.Globalization;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>An ext4 file system in the sparse file <c>disk.img</c> of a folder. Mounting is idempotent, creates the image if necessary, and
/// fails like a <see cref="NodeScript"/>. The kernel frees the loop device with the last mount.</summary>
internal sealed record DiskImage(string Folder, long Bytes, string Namespace)
{
    /// <summary>The lock guards against a script left running by a killed kubelet. The image is renamed only after formatting.
    /// A node in a container has to create the device files, and another mount can take the free device first.
    /// <para>A pod can keep a deleted image open, and no quota counts its space. So the image is mounted through a link that is named
    /// after the namespace and the parent folder. The namespace gets no further mounts there until the space is free.</para></summary>
    private const string Prologue = """
        cd "$1"; size=$2 target=$3 link=used-by-$4-$(dirname "$1" | md5sum | cut -c 1-8).img
        exec 9<.; flock 9
        [ -e /dev/loop-control ] || mknod -m 600 /dev/loop-control c 10 237 || true
        true </dev/loop-control || exit 127
        is_mounted() { [ "$(stat -c %d "$target")" != "$(stat -c %d "$target/..")" ]; }
        retry() { for pause in 0.02 0.05 0.1 0.2 0.5; do "$@" 2>/dev/null && return; sleep $pause; done; "$@"; }
        format() {
          [ ! -e disk.img ] || return 0
          rm -f disk.new; truncate -s "$size" disk.new; chmod 600 disk.new
          output=$(mkfs.ext4 -q -m 0 "$@" disk.new 2>&1) || { code=$?; echo "$output" >&2; exit $code; }
          mv disk.new disk.img
        }
        check_deleted() {
          grep -qsF "/$link (deleted)" /sys/block/loop*/loop/backing_file || return 0
          echo "a deleted volume of this namespace is still in use" >&2; return 1
        }
        mount_loop() {
          free=$(losetup --find) || return; free=${free%% *}
          [ -e "$free" ] || mknod -m 600 "$free" b 7 "${free#/dev/loop}"
          mount -t ext4 -o "loop,$1" "$link" "$target"
        }
        attach() { retry check_deleted; [ -e "$link" ] || ln disk.img "$link"; retry mount_loop "$1"; }

        """;

    private const string Persistent = """
        format -E lazy_journal_init; sync .
        is_mounted || attach nodev,nosuid
        umask 0; mkdir -p "$target/data"
        """;

    /// <summary>Without a journal, the image must be checked after a reboot. Direct I/O keeps data from being cached twice.</summary>
    private const string Ephemeral = """
        ! is_mounted || exit 0
        device() { losetup --noheadings --output NAME --associated disk.img; }
        if [ -e disk.img ] && [ -z "$(device)" ]; then
          e2fsck -y disk.img >/dev/null 2>&1 || [ $? -lt 4 ] || rm -f "$link" disk.img
        fi
        format -b 4096 -i 4096 -I 256 -O ^has_journal,^resize_inode,sparse_super2 -E lazy_itable_init,num_backup_sb=0
        attach discard,noinit_itable
        losetup --direct-io=on "$(device)" || true
        """;

    /// <summary>Also creates the subfolder <c>data</c>. An existing image is never reformatted.</summary>
    public Task MountPersistentAsync(string target) => RunAsync(Persistent, target);

    /// <summary>Has an inode for each block, and returns freed space to the node. An image that cannot be repaired is replaced.</summary>
    public Task MountEphemeralAsync(string target) => RunAsync(Ephemeral, target);

    private Task RunAsync(string script, string target)
    {
        Directory.CreateDirectory(target);
        return NodeScript.RunAsync(Prologue + script, Folder, Bytes.ToString(CultureInfo.InvariantCulture), target, Namespace);
    }
}
