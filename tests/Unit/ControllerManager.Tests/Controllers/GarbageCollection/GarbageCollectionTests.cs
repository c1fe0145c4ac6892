using System.Text;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.GarbageCollection;

public sealed class GarbageCollectionTests
{
    private static readonly ResourceType Kind = new() { Group = "apps", Version = "v1", Plural = "things", Kind = "Thing" };

    internal static PartialObject Item(string uid, string[]? owners = null, string[]? finalizers = null, bool deleting = false,
        bool blocks = true) =>
            new(Kind, new ObjectMeta
            {
                Namespace = "default",
                Name = uid,
                Uid = uid,
                OwnerReferences = [.. (owners
                    ?? []).Select(
                        o => new OwnerReference
                        {
                            ApiVersion = "apps/v1",
                            Kind = "Thing",
                            Name = o,
                            Uid = o,
                            BlockOwnerDeletion = blocks,
                        })],
                Finalizers = finalizers ?? [],
                DeletionTimestamp = deleting ? Now : null,
            });

    [Fact]
    public void AnAggregatedServerCannotSpeakForTheUidOfAnotherResource()
    {
        var (graph, owner, foreign) = (new OwnershipGraph(), Item("owner"), Kind with { Group = "example.com" });
        graph.Upsert(owner);
        graph.Upsert(Item("a", ["owner"]));
        Assert.Empty(graph.Upsert(Item("owner", finalizers: ["foregroundDeletion"], deleting: true) with { Resource = foreign }).Check);
        Assert.Empty(graph.Remove(foreign.GroupResource, "owner").Check);
        Assert.Same(owner, graph.Find("owner")!.Object);
    }

    [Fact]
    public void AStoredObjectReplacesAnAggregatedOneThatWasReportedFirst()
    {
        var (graph, owner) = (new OwnershipGraph(), Item("owner"));
        var foreign = owner with { Resource = Kind with { Group = "example.com" } };
        graph.Upsert(foreign, isAggregated: true);
        graph.Upsert(owner);
        graph.Upsert(foreign, isAggregated: true);
        Assert.Same(owner, graph.Find("owner")!.Object);
    }

    [Fact]
    public void DeletedOwnerBringsItsDependentsUp()
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("owner"));
        graph.Upsert(Item("a", ["owner"]));
        graph.Upsert(Item("b", ["owner"]));
        Assert.Equal(["a", "b"], graph.Remove(Kind.GroupResource, "owner").Check.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void UnknownOwnerIsVirtualAndAskedForUntilSeen()
    {
        var graph = new OwnershipGraph();
        Assert.Equal(["owner"], graph.Upsert(Item("a", ["owner"])).Check);
        Assert.True(graph.Find("owner")!.IsVirtual);
        Assert.Empty(graph.Upsert(Item("b", ["owner"])).Check);
        graph.Upsert(Item("owner"));
        Assert.False(graph.Find("owner")!.IsVirtual);
        Assert.Equal(2, graph.DependentsOf("owner").Count);
    }

    [Fact]
    public void WhatTakesManyRequestsDoesNotHoldUpTheRest()
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("owner"));
        graph.Upsert(Item("a", ["owner"]));
        graph.Upsert(Item("b", ["owner", .. Enumerable.Range(0, 100).Select(i => $"made-up-{i}")]));
        Assert.Equal(["b"], graph.Remove(Kind.GroupResource, "owner").Check.Where(uid => graph.Find(uid)!.IsSlow));
        Assert.True(graph.Find("made-up-5")!.IsSlow);
    }

    [Theory]
    [InlineData("elsewhere", "owner", "Thing")]
    [InlineData("default", "other", "Thing")]
    [InlineData("default", "owner", "Bogus")]
    [InlineData("", "owner", "Thing")]
    public void AReferenceToAnotherObjectDoesNotBlockWhateverItsUid(string ns, string name, string kind)
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("owner", finalizers: ["foregroundDeletion"], deleting: true));
        var reference = new OwnerReference { ApiVersion = "apps/v1", Kind = kind, Name = name, Uid = "owner", BlockOwnerDeletion = true };
        var stranger = new PartialObject(Kind,
            new ObjectMeta { Namespace = ns, Name = "stranger", Uid = "stranger", OwnerReferences = [reference] });
        Assert.Equal(["stranger"], graph.Upsert(stranger).Check);
        Assert.True(graph.CanRelease("owner"));
    }

    [Fact]
    public void AReferenceToAnotherObjectIsCheckedWhenTheOwnerOfThatUidAppears()
    {
        var graph = new OwnershipGraph();
        var stranger = Item("stranger", ["owner"]);
        graph.Upsert(stranger with { Metadata = stranger.Metadata with { Namespace = "elsewhere" } });
        graph.Upsert(Item("a", ["owner"]));
        Assert.Equal(["stranger"], graph.Upsert(Item("owner")).Check);
    }

    [Fact]
    public void AReferenceThatDiffersFromTheFirstOneIsCheckedOnce()
    {
        var graph = new OwnershipGraph();
        var clusterScoped = Item("first", ["owner"]);
        graph.Upsert(clusterScoped with { Metadata = clusterScoped.Metadata with { Namespace = "" } });
        Assert.Equal(["a"], graph.Upsert(Item("a", ["owner"])).Check);
        Assert.Empty(graph.Upsert(Item("a", ["owner"])).Check);
    }

    [Fact]
    public void AnOwnerIsAbsentOnlyWhereItWasLookedFor()
    {
        var absent = new RecentOwners();
        var reference = Item("x", ["owner"]).Owners[0];
        absent.Add(OwnerIdentity.Of(reference, "elsewhere"));
        Assert.True(absent.Contains(reference, "elsewhere"));
        Assert.False(absent.Contains(reference, "default"));
        absent.Add(OwnerIdentity.Of(reference, ""));
        Assert.True(absent.Contains(reference, "default"));
    }

    [Fact]
    public void AnOwnerIsAbsentUntilItOrADependentIsRestored()
    {
        var (absent, owner, dependent) = (new RecentOwners(), Item("owner"), Item("a", ["owner"]));
        var deleting = Item("a", ["owner"], deleting: true);
        Assert.True(IsAbsentAfter(Item("a", ["owner"]), before: dependent));
        Assert.True(IsAbsentAfter(deleting, before: deleting));
        Assert.False(IsAbsentAfter(owner, before: null));
        Assert.False(IsAbsentAfter(dependent, before: deleting));
        Assert.False(IsAbsentAfter(dependent, before: Item("a")));

        bool IsAbsentAfter(PartialObject now, PartialObject? before)
        {
            absent.Add(OwnerIdentity.Of(owner));
            absent.Forget(now, before);
            return absent.Contains(dependent.Owners[0], "default");
        }
    }

    [Fact]
    public void AnOwnerThatComesBackStillBringsItsDependentsUpWhenItGoes()
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("a", ["owner"]));
        Assert.Equal(["a"], graph.RemoveVirtual("owner").Check);
        Assert.Null(graph.Find("owner"));
        graph.Upsert(Item("owner"));
        Assert.Equal(["a"], graph.Remove(Kind.GroupResource, "owner").Check);
    }

    [Fact]
    public void AnOwnerThatWasReportedInTheMeantimeIsNotRemovedForAWrongReference()
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("a", ["owner"]));
        graph.Upsert(Item("owner"));
        Assert.Equal(["a"], graph.RemoveVirtual("owner").Check);
        Assert.NotNull(graph.Find("owner"));
    }

    [Fact]
    public void OrphanFinalizerAsksOnce()
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("a", ["owner"]));
        var deleting = Item("owner", finalizers: ["orphan"], deleting: true);
        Assert.Equal(["owner"], graph.Upsert(deleting).Orphan);
        Assert.Empty(graph.Upsert(deleting).Orphan);
        Assert.Equal(["owner"], graph.WorkOf("example.com").Orphan);
    }

    [Fact]
    public void DroppedReferenceUnlinks()
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("a", ["owner"]));
        graph.Upsert(Item("a"));
        Assert.Empty(graph.DependentsOf("owner"));
        Assert.Null(graph.Find("owner"));
    }

    [Fact]
    public void PlanKeepsDropsOrDeletesByTheStateOfOwners()
    {
        var one = Item("x", ["a"]);
        var two = Item("x", ["a", "b"]);
        Assert.Equal(CollectionStep.Nothing, CollectionPlan.For(one, [OwnerState.Solid], false).Step);
        Assert.Equal(CollectionStep.Nothing, CollectionPlan.For(Item("x"), [], false).Step);
        Assert.Equal((CollectionStep.Delete, "Background"), Read(CollectionPlan.For(one, [OwnerState.Absent], true)));
        Assert.Equal((CollectionStep.Delete, "Foreground"), Read(CollectionPlan.For(one, [OwnerState.WaitsForDependents], true)));
        Assert.Equal((CollectionStep.Delete, "Background"), Read(CollectionPlan.For(one, [OwnerState.WaitsForDependents], false)));
        Assert.Equal((CollectionStep.Delete, "Orphan"), Read(CollectionPlan.For(Item("x", ["a"], ["orphan"]), [OwnerState.Absent], false)));
        var drop = CollectionPlan.For(two, [OwnerState.Absent, OwnerState.Solid], false);
        Assert.Equal(CollectionStep.DropReferences, drop.Step);
        Assert.Equal(["b"], drop.Keep.Select(o => o.Uid));

        static (CollectionStep, string) Read(CollectionPlan plan) => (plan.Step, plan.Propagation);
    }

    [Theory]
    [InlineData("""{"metadata":{"uid":"u","name":5,"finalizers":["a",null,{}],"ownerReferences":[{"uid":"o","controller":"yes"}]}}""", "u")]
    [InlineData("""{"metadata":{"uid":"u","finalizers":["a"],"ownerReferences":{}}}""", "u")]
    [InlineData("""{"metadata":{"uid":"u","finalizers":["a"],"ownerReferences":[null]}}""", "u")]
    [InlineData("""{"metadata":[]}""", "")]
    [InlineData("{}", "")]
    public void MalformedMetadataStopsNobodyAndLosesNobody(string json, string uid)
    {
        var read = PartialObject.Read(Kind, Encoding.UTF8.GetBytes(json));
        Assert.Equal(uid, read.Uid);
        Assert.Empty(read.Owners);
        Assert.Equal(uid.Length > 0 ? ["a"] : [], read.Finalizers);
    }

    [Fact]
    public async Task AnObjectIsAbsentOnlyIfTheServerServesItsResource()
    {
        await using var client = new InMemoryApi().Client("test");
        var objects = new MetadataClient(client, _ => { });
        var served = BuiltInResources.Of<ConfigMap>();
        Assert.Null(await objects.FindAsync(served, "default", "x", CancellationToken.None));
        await Assert.ThrowsAsync<StatusException>(
            () => objects.FindAsync(served with { Version = "v0" }, "default", "x", CancellationToken.None));
    }

    [Fact]
    public void PathsFollowGroupAndScope()
    {
        Assert.Equal("/apis/apps/v1/namespaces/default/things/x", Kind.Path("default", "x"));
        Assert.Equal("/api/v1/nodes/n", BuiltInResources.Of<Node>().Path("", "n"));
        var found = new DiscoveredResources([Kind], []);
        Assert.Same(Kind, found.ForKind("apps/v1beta1", "Thing"));
        Assert.Null(found.ForKind("v1", "Thing"));
    }

    [Theory]
    [InlineData("apps/v1beta1", "Thing", "v1beta1")]
    [InlineData("apps/v1beta1", "thing", "v1beta1")]
    [InlineData("apps/v2", "Thing", "v1")]
    public void AnOwnerIsLookedForInTheVersionOfItsReferenceIfThatIsServed(string apiVersion, string kind, string expected)
    {
        var beta = new ResourceType { Group = "apps", Version = "v1beta1", Plural = "things", Kind = "Thing" };
        Assert.Equal(expected, new DiscoveredResources([Kind, beta], []).ForKind(apiVersion, kind)?.Version);
    }

    [Theory]
    [InlineData("thing", true)]
    [InlineData("THING", false)]
    public void AReferenceMayNameTheKindInLowerCase(string kind, bool isFollowed)
    {
        var reference = Item("a", ["owner"]).Owners[0] with { Kind = kind };
        Assert.Equal(isFollowed, new DiscoveredResources([Kind], []).ForKind("apps/v1", kind) is not null);
        Assert.Equal(isFollowed, OwnerIdentity.Of(Item("owner")).IsNamedBy(reference, "default"));
    }
}
