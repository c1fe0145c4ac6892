using System.Net;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeIpam;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests.Controllers.NodeIpam;

public sealed class CidrAllocatorTests
{
    [Fact]
    public void GivesEachPartOnceAndFreedPartsLast()
    {
        var allocator = new CidrAllocator(IPNetwork.Parse("10.244.0.0/22"), 24);
        allocator.Occupy("10.244.1.0/24");
        Assert.Equal("10.244.0.0/24", allocator.Allocate());
        Assert.Equal("10.244.2.0/24", allocator.Allocate());
        allocator.Release("10.244.0.0/24");
        Assert.Equal("10.244.3.0/24", allocator.Allocate());
        Assert.Equal("10.244.0.0/24", allocator.Allocate());
        Assert.Null(allocator.Allocate());
    }

    [Fact]
    public async Task ACidrThatTwoNodesHadIsNotFreeWhenOneIsDeleted()
    {
        await using var world = new ControllerWorld(new ControllerManagerOptions { AllocateNodeCidrs = true, ClusterCidr = "10.0.0.0/23" });
        var same = new NodeSpec { PodCIDR = "10.0.0.0/24", PodCIDRs = ["10.0.0.0/24"] };
        await world.CreateAsync(new Node { Metadata = new() { Name = "a" }, Spec = same });
        var deleted = await world.CreateAsync(new Node { Metadata = new() { Name = "b" }, Spec = same });
        await world.CreateAsync(new Node { Metadata = new() { Name = "c" } });
        await world.Api.UntilAsync(() => CidrOf("c") is not null, "the last CIDR");

        await world.DeleteAsync(deleted);
        await world.CreateAsync(new Node { Metadata = new() { Name = "d" } });

        await world.Api.UntilAsync(() => CidrOf("d") is not null || world.All<Event>().Any(e => e.Reason == "CIDRNotAvailable"), "an end");
        Assert.Null(CidrOf("d"));

        string? CidrOf(string node) => world.All<Node>().Single(n => n.Name == node).Spec?.PodCIDR;
    }

    [Fact]
    public void NoNodeGetsAPartOfTheServiceRange() => Assert.Equal("10.244.2.0/24",
        new ControllerManagerOptions { ServiceClusterIpRange = "10.244.0.0/23,fd00::/108" }.NodeCidrAllocators()[0].Allocate());

    [Fact]
    public void The_Service_range_stays_occupied_when_a_node_in_it_is_deleted()
    {
        var allocator = new ControllerManagerOptions { ServiceClusterIpRange = "10.244.0.0/23" }.NodeCidrAllocators()[0];

        allocator.Release("10.244.0.0/24");

        Assert.Equal("10.244.2.0/24", allocator.Allocate());
    }

    [Fact]
    public void ForeignAndLargerNetworksAreUnderstood()
    {
        var allocator = new CidrAllocator(IPNetwork.Parse("10.244.0.0/22"), 24);
        allocator.Occupy("192.168.0.0/24");
        allocator.Occupy("10.244.0.0/23");
        Assert.Equal("10.244.2.0/24", allocator.Allocate());
    }

    [Fact]
    public void AnIPv6NetworkIsDividedAndOtherFamiliesAreIgnored()
    {
        var allocator = new CidrAllocator(IPNetwork.Parse("fd00:10:244::/62"), 64);
        foreach (var cidr in new[] { "fd00:10:244::/63", "0.0.0.0/0", "fd00:11::/64" }) allocator.Occupy(cidr);
        Assert.Equal(("fd00:10:244:2::/64", "fd00:10:244:3::/64", null),
            (allocator.Allocate(), allocator.Allocate(), allocator.Allocate()));
    }
}
