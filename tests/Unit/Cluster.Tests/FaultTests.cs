using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Processes.Disks;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests;

public sealed class FaultTests
{
    [Fact]
    public void Every_process_has_a_group_of_its_own()
    {
        var processes = new ClusterSpec { Stores = 5, Nodes = 50 }.Plan.Processes(new ClusterPaths("/x"));
        var groups = processes.Select(p => TrafficGroup.Number(p)).ToList();
        Assert.Equal(groups.Count, groups.Distinct().Count());
        Assert.All(groups, g => Assert.InRange(g, TrafficGroup.First, TrafficGroup.Last));
    }

    [Fact]
    public void A_connection_is_dropped_after_both_sides_have_marked_it() => Assert.Equal("""
        *filter
        :mk-cut-out - [0:0]
        :mk-cut-in - [0:0]
        -A mk-cut-out -m owner --gid-owner 41001-41001 --suppl-groups -j CONNMARK --or-mark 0x1
        -A mk-cut-out -m owner --gid-owner 41000-41000 --suppl-groups -j CONNMARK --or-mark 0x2
        -A mk-cut-out -m owner --gid-owner 41002-41999 --suppl-groups -j CONNMARK --or-mark 0x2
        -A mk-cut-in -i eth0 -j CONNMARK --or-mark 0x2
        -A mk-cut-out -m connmark --mark 0x3/0x3 -j DROP
        -A mk-cut-in -m connmark --mark 0x3/0x3 -j DROP
        -A mk-cut-out -m owner --gid-owner 41002-41002 --suppl-groups -j CONNMARK --or-mark 0x4
        -A mk-cut-out -m owner --gid-owner 41003-41003 --suppl-groups -j CONNMARK --or-mark 0x8
        -A mk-cut-out -m connmark --mark 0xc/0xc -j DROP
        -A mk-cut-in -m connmark --mark 0xc/0xc -j DROP
        -I OUTPUT -j mk-cut-out
        -I INPUT -j mk-cut-in
        COMMIT

        """, CutRules.Text([new ProcessCut(41001, null), new ProcessCut(41002, 41003)], "eth0"));

    [Theory]
    [InlineData("/var/lib/mk/store-1", "254:0")]
    [InlineData("/data/store-1", "8:17")]
    [InlineData("/database", "254:0")]
    [InlineData("/run/store-1", null)]
    public void The_disk_of_a_folder_is_that_of_the_innermost_mount(string folder, string? device) =>
        Assert.Equal(device, BlockDevices.Find(folder, [new("/", "254:0"), new("/data", "8:17"), new("/run", "0:22")]));

    /// <summary>So that `mk heal kubelet-node-1` ends it.</summary>
    [Fact]
    public void A_cut_node_affects_the_processes_on_it()
    {
        var processes = new ClusterSpec().Plan.Processes(new ClusterPaths("/x"));
        var cut = new Fault(FaultKind.Cut, "node-1");
        Assert.Equal("node-1", cut.AffectedName(processes.Single(p => p.Name == "kubelet-node-1")));
        Assert.Null(cut.AffectedName(processes.Single(p => p.Name == "kubelet-node-2")));
        Assert.Null(cut.AffectedName(processes.Single(p => p.Name == "store-1")));
    }

    [Fact]
    public void A_fault_is_described_from_both_sides()
    {
        var cut = new Fault(FaultKind.Cut, "store-1", "store-2");
        Assert.True(cut.Affects("store-2"));
        Assert.Equal("cut off from store-1; end it with `mk heal store-2`", cut.Describe("store-2"));
        Assert.Equal("cut off from store-2; end it with `mk heal store-1`", cut.Describe("store-1"));
    }
}
