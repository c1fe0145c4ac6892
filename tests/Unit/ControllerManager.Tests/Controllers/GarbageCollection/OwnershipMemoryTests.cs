using System.Reflection;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using static MiniKube.ControllerManager.Tests.Controllers.GarbageCollection.GarbageCollectionTests;

namespace MiniKube.ControllerManager.Tests.Controllers.GarbageCollection;

public sealed class OwnershipMemoryTests
{
    [Fact]
    public void An_owner_releases_the_memory_for_dependents_that_have_left()
    {
        var graph = new OwnershipGraph();
        graph.Upsert(Item("owner", finalizers: ["foregroundDeletion"], deleting: true));
        for (var i = 0; i < 1000; i++) graph.Upsert(Item($"{i}", ["owner"]));
        for (var i = 1; i < 1000; i++) graph.Upsert(Item($"{i}"));

        Assert.InRange(Capacity(graph, "_dependents"), 1, 10);
        Assert.InRange(Capacity(Field(graph, "_waiting"), "_blockers"), 1, 10);
    }

    [Fact]
    public void Owners_are_indexed_by_scope_only_while_they_wait_for_orphaning()
    {
        var (graph, owner) = (new OwnershipGraph(), Item("owner", finalizers: ["orphan"], deleting: true));
        graph.Upsert(owner, isAggregated: true);
        graph.Upsert(Item("stored", finalizers: ["orphan"], deleting: true));
        Assert.Equal(["owner"], graph.WaitingForOrphaning(new SearchScope("default", owner.Resource.Group)));
        Assert.Equal(["stored"], graph.WaitingForOrphaning(new SearchScope("default", null)));

        var moved = graph.Upsert(owner with { Metadata = owner.Metadata with { Namespace = "other" } }, isAggregated: true);
        Assert.Equal(("owner", "owner"), (Assert.Single(moved.StopOrphaning), Assert.Single(moved.Orphan)));
        Assert.Equal(["owner"], graph.Remove(owner.Resource.GroupResource, "owner").StopOrphaning);
        Assert.Equal(["stored"], graph.Upsert(Item("stored", deleting: true)).StopOrphaning);
        Assert.Empty((Dictionary<SearchScope, HashSet<string>>)Field(graph, "_orphaning"));
    }

    private static int Capacity(object holder, string name) => ((Dictionary<string, HashSet<string>>)Field(holder, name))["owner"].Capacity;

    private static object Field(object holder, string name) =>
        holder.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(holder)!;
}
