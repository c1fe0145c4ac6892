using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Processes.Disks;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Faults;

public sealed class MachineCutsTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-cuts-").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void Only_the_packets_of_other_machines_are_dropped_and_never_those_of_SSH() => Assert.Equal("""
        *mangle
        :mk-cut-machines-in - [0:0]
        :mk-cut-machines-out - [0:0]
        -A mk-cut-machines-in -p tcp -m tcp --sport 22 -j RETURN
        -A mk-cut-machines-in -p tcp -m tcp --dport 22 -j RETURN
        -A mk-cut-machines-in -s 192.168.1.2 -j DROP
        -A mk-cut-machines-in -s 10.244.1.0/24 -j DROP
        -A mk-cut-machines-out -p tcp -m tcp --sport 22 -j RETURN
        -A mk-cut-machines-out -p tcp -m tcp --dport 22 -j RETURN
        -A mk-cut-machines-out -d 192.168.1.2 -j DROP
        -A mk-cut-machines-out -d 10.244.1.0/24 -j DROP
        -I PREROUTING -j mk-cut-machines-in
        -I POSTROUTING -j mk-cut-machines-out
        COMMIT

        """, MachineCuts.Text([new KnownMachine("m2", "192.168.1.2", false, "10.244.1.0/24")], [22]));

    [Fact]
    public void SSH_is_found_on_other_ports() => Assert.Equal([22, 2222], MachineCuts.SshPorts("""
        LISTEN 0      128       [::]:2222      [::]:*    users:(("sshd",pid=700,fd=4),("systemd",pid=1,fd=60))
        LISTEN 0      512    0.0.0.0:6443   0.0.0.0:*    users:(("mk-apiserver",pid=900,fd=90))

        """));

    [Fact]
    public void A_cut_of_a_process_marks_no_connection_of_other_programs()
    {
        var marking = CutRules.Text([new ProcessCut(41100, null)], device: null).Split('\n')
            .Where(rule => rule.Contains("-j CONNMARK", StringComparison.Ordinal)).ToList();
        Assert.Contains("-A mk-cut-out ! -o lo -m connmark --mark 0x1/0x1 -j CONNMARK --or-mark 0x2", marking);
        Assert.All(marking, rule => Assert.Matches("--gid-owner|--mark 0x1/0x1", rule));
    }

    [Theory]
    [InlineData("m")]
    [InlineData("web-2023")]
    [InlineData("web-99999999999")]
    public void Every_process_has_a_group_of_its_own_whatever_the_name_of_the_machine(string name)
    {
        var groups = Open(name).Processes.Select(p => TrafficGroup.Number(p.Spec)).ToList();
        Assert.Distinct(groups);
        Assert.All(groups, g => Assert.InRange(g, TrafficGroup.First, TrafficGroup.LastOfMachine));
    }

    [Fact]
    public void A_reboot_ends_all_faults_but_a_full_disk()
    {
        _paths.CreateFolders();
        File.WriteAllText(Path.Combine(_paths.Run, "faults.json"), $$"""
            [{"kind": "Cut", "target": "m", "isMachine": true, "boot": "earlier"},
             {"kind": "FullDisk", "target": "store-m", "boot": "earlier"},
             {"kind": "SlowDisk", "target": "store-m", "boot": "{{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()}}"}]
            """);
        Assert.Equal([FaultKind.FullDisk, FaultKind.SlowDisk], Open("m").Faults.Read().Select(f => f.Kind));
    }

    [Fact]
    public void The_small_disk_takes_the_place_of_the_data_of_the_store() =>
        Assert.Equal(_paths.Store(1), SmallDisk.Of(Open("m").Process("store"), _paths).Folder);

    [Fact]
    public async Task The_data_on_a_full_disk_is_back_after_a_reboot()
    {
        var cluster = Open("m");
        var disk = SmallDisk.Of(cluster.Process("store"), _paths);
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(disk.Folder, "member")).FullName, "wal");
        await File.WriteAllTextAsync(file, "votes");
        await disk.MountAsync(default);
        try
        {
            (await Tool.RunAsync("umount", [disk.Folder])).Require();
            Assert.False(File.Exists(file));
            await cluster.Faults.MountDisksAsync(default);
            Assert.Equal("votes", await File.ReadAllTextAsync(file));
        }
        finally
        {
            await disk.RemoveAsync(default);
        }
    }

    private LocalCluster Open(string name) => TestKinds.Cluster(
        new ClusterSpec().On(new MachineSpec { Name = name, Address = "192.168.1.1", IsControlPlane = true }), _paths, TimeProvider.System);
}
