using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSliceMirroring;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using EndpointPort = MiniKube.Machinery.Api.Types.Core.EndpointPort;

namespace MiniKube.ControllerManager.Tests.Controllers.EndpointSliceMirroring;

public sealed class MirrorPlanTests
{
    private static readonly Service Service = new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "db" },
        Spec = new ServiceSpec { Ports = [new ServicePort { Port = 80 }] },
    };

    private static Endpoints Endpoints(string ip, int port = 80, string? label = null) => new()
    {
        ApiVersion = "v1",
        Kind = "Endpoints",
        Metadata = new ObjectMeta
        {
            Namespace = "default",
            Name = "db",
            Uid = "e1",
            Labels = label is null ? null : new Dictionary<string, string> { [label] = "true" },
        },
        Subsets = [new EndpointSubset { Addresses = [new EndpointAddress { Ip = ip }], Ports = [new EndpointPort { Port = port }] }],
    };

    [Theory]
    [InlineData("2001:DB8:0::1", "IPv6", "2001:db8::1")]
    [InlineData("::ffff:10.1.2.3", "IPv4", "10.1.2.3")]
    public void AddressesAreMirroredInTheirCanonicalForm(string ip, string type, string expected)
    {
        var slice = Assert.Single(MirrorPlan.For(Endpoints(ip), Service, []).Create);
        Assert.Equal((type, expected), (slice.AddressType, slice.Endpoints![0].Addresses[0]));
    }

    [Fact]
    public void AnObjectOfAUserIsMirroredAndItsSliceFollowsIt()
    {
        var slice = Assert.Single(MirrorPlan.For(Endpoints("10.1.2.3"), Service, []).Create);
        Assert.Equal(("db", "10.1.2.3", 80),
            (slice.Labels["kubernetes.io/service-name"], slice.Endpoints![0].Addresses[0], slice.Ports![0].Port));
        Assert.Equal("Endpoints", slice.ControllerRef?.Kind);
        var same = MirrorPlan.For(Endpoints("10.1.2.3"), Service, [slice]);
        Assert.Equal((0, 0, 0), (same.Create.Count, same.Update.Count, same.Delete.Count));

        var moved = MirrorPlan.For(Endpoints("10.2.3.4", port: 81), Service, [slice]);
        Assert.Equal(("10.2.3.4", 81), (Assert.Single(moved.Update).Endpoints![0].Addresses[0], moved.Update[0].Ports![0].Port));
        Assert.Equal((0, 0), (moved.Create.Count, moved.Delete.Count));
    }

    [Fact]
    public void ASliceOfAnEarlierObjectOfTheSameNameGetsTheNewOwner()
    {
        var earlier = Endpoints("10.1.2.3");
        var again = earlier with { Metadata = earlier.Metadata! with { Uid = "e2" } };
        var plan = MirrorPlan.For(again, Service, MirrorPlan.For(earlier, Service, []).Create);
        Assert.Equal("e2", Assert.Single(plan.Update).ControllerRef?.Uid);
    }

    [Fact]
    public void AServiceThatIsBeingDeletedKeepsItsSlices()
    {
        var deleting = Service with { Metadata = Service.Metadata! with { DeletionTimestamp = DateTimeOffset.UnixEpoch } };
        Assert.Empty(MirrorPlan.For(Endpoints("10.1.2.3"), deleting, MirrorPlan.For(Endpoints("10.1.2.3"), Service, []).Create).Delete);
    }

    [Fact]
    public void SlicesGoWithTheObjectOrWhenAnotherControllerProvidesThem()
    {
        EndpointSlice[] slices = [.. MirrorPlan.For(Endpoints("10.1.2.3"), Service, []).Create];
        var selecting = Service with { Spec = Service.Spec! with { Selector = new Dictionary<string, string> { ["app"] = "db" } } };
        Assert.Equal(slices, MirrorPlan.For(null, Service, slices).Delete);
        Assert.Equal(slices, MirrorPlan.For(Endpoints("10.1.2.3"), selecting, slices).Delete);
        Assert.Equal(slices,
            MirrorPlan.For(Endpoints("10.1.2.3", label: "endpointslice.kubernetes.io/skip-mirror"), Service, slices).Delete);
    }
}
