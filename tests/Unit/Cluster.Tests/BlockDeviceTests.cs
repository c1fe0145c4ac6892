using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes.Disks;

namespace MiniKube.Cluster.Tests;

public sealed class BlockDeviceTests : IDisposable
{
    private readonly string _sys = Directory.CreateTempSubdirectory("mk-sys-").FullName;

    public BlockDeviceTests()
    {
        File.WriteAllText($"{_sys}/mountinfo", """
            1 0 8:2 / / rw shared:1 - ext4 /dev/sda2 rw
            2 1 0:31 /@data /mirror rw shared:2 master:1 - btrfs /dev/sda3 rw,subvol=/@data
            3 1 0:32 / /encrypted rw - btrfs /dev/mapper/luks rw
            4 1 0:33 / /pool rw - zfs tank/data rw
            5 4 8:16 / /pool/plain rw - xfs /dev/sdb rw

            """);
        Device("sda", "8:0");
        Device("sda/sda2", "8:2");
        Device("sda/sda3", "8:3", btrfs: "one");
        Device("sdb", "8:16");
        Device("sdc", "8:32", btrfs: "one");
        Device("dm-0", "253:0", btrfs: "two");
        File.WriteAllText(Directory.CreateDirectory($"{_sys}/devices/dm-0/dm").FullName + "/name", "luks\n");
        Directory.CreateDirectory($"{_sys}/fs/btrfs/features");
    }

    private BlockDevices Devices => new($"{_sys}/mountinfo", _sys);

    public void Dispose() => Directory.Delete(_sys, recursive: true);

    [Theory]
    [InlineData("/var/lib/mk", "8:0")]
    [InlineData("/mirrored", "8:0")]
    [InlineData("/mirror/mk", "8:0 8:32")]
    [InlineData("/encrypted", "253:0")]
    [InlineData("/pool/plain/mk", "8:16")]
    public void A_folder_is_on_whole_disks(string folder, string disks) => Assert.Equal(disks, string.Join(' ', Devices.Of(folder)));

    [Fact]
    public void A_file_system_that_writes_by_itself_is_named() =>
        Assert.StartsWith("/pool/mk is on zfs,", Assert.Throws<ClusterException>(() => Devices.Of("/pool/mk")).Message,
            StringComparison.Ordinal);

    private void Device(string path, string number, string? btrfs = null)
    {
        var folder = Directory.CreateDirectory($"{_sys}/devices/{path}").FullName;
        File.WriteAllText($"{folder}/dev", number + "\n");
        if (path.Contains('/')) File.WriteAllText($"{folder}/partition", "");
        Link($"{_sys}/dev/block/{number}", folder);
        if (btrfs is not null) Link($"{_sys}/fs/btrfs/{btrfs}/devices/{Path.GetFileName(path)}", folder);
    }

    private static void Link(string link, string target)
    {
        var parent = Directory.CreateDirectory(Path.GetDirectoryName(link)!).FullName;
        Directory.CreateSymbolicLink(link, Path.GetRelativePath(parent, target));
    }
}
