using System.Collections;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using static MiniKube.ControllerManager.Tests.Controllers.GarbageCollection.GarbageCollectionTests;

namespace MiniKube.ControllerManager.Tests.Controllers.GarbageCollection;

/// <summary>Foreground deletions end, and an event takes little work, whatever the shape of the ownership graph.</summary>
public sealed class ForegroundDeletionTests
{
    private readonly OwnershipGraph _graph = new();
    private int _reads;

    [Fact]
    public void Dependents_are_checked_first_and_the_owner_again_when_they_are_gone()
    {
        _graph.Upsert(Item("owner"));
        _graph.Upsert(Item("a", ["owner"]));
        _graph.Upsert(Item("b", ["owner"], blocks: false));
        var deleting = Waiting("owner");
        Assert.Equal(["a", "b", "owner"], _graph.Upsert(deleting).Check.Order(StringComparer.Ordinal));
        Assert.Empty(_graph.Upsert(deleting).Check);
        Assert.False(_graph.CanRelease("owner"));
        Assert.Equal(["owner"], _graph.Remove(deleting.Resource.GroupResource, "a").Check);
        Assert.True(_graph.CanRelease("owner"));
    }

    [Theory]
    [InlineData("a:a")]
    [InlineData("a:c b:a c:b")]
    [InlineData("a:c b:a c:b d:b")]
    [InlineData("a:b,d b:a c:d d:c")]
    [InlineData("a:a,b,c b:a,b,c c:a,b,c")]
    public void Circles_end_although_their_objects_are_updated(string owned)
    {
        PartialObject[] items = [.. owned.Split(' ').Select(o => o.Split(':')).Select(o => Waiting(o[0], o[1].Split(',')))];
        var work = items.SelectMany(i => _graph.Upsert(i).Check).Where(_graph.CanRelease).ToList();
        work.AddRange(_graph.BreakCircles().Check);
        foreach (var item in items) _graph.Upsert(item);

        for (var i = 0; i < work.Count; i++)
        {
            if (_graph.CanRelease(work[i])) work.AddRange(_graph.Remove(items[0].Resource.GroupResource, work[i]).Check);
        }

        Assert.Equal(0, _graph.Count);
    }

    [Fact]
    public void A_circle_that_a_new_reference_closes_is_broken_and_still_waits_for_other_dependents()
    {
        PartialObject[] items = [Waiting("a"), Waiting("b", "a"), Waiting("c", "a", "b"), Item("d", ["c"])];
        foreach (var item in items) _graph.Upsert(item);
        Assert.Empty(_graph.BreakCircles().Check);
        Assert.True(_graph.Upsert(Waiting("a", "b")).MayHaveCircles);
        Assert.Empty(_graph.BreakCircles().Check);

        Assert.Equal(["c"], _graph.Remove(items[0].Resource.GroupResource, "d").Check);
        Assert.Single(_graph.Remove(items[0].Resource.GroupResource, "c").Check);
    }

    [Fact]
    public void A_new_dependent_is_checked_and_blocks_until_its_reference_changes()
    {
        _graph.Upsert(Waiting("owner"));
        Assert.Equal(["a"], _graph.Upsert(Item("a", ["owner"])).Check);
        Assert.False(_graph.CanRelease("owner"));
        Assert.Equal(["owner"], _graph.Upsert(Item("a", ["owner"], blocks: false)).Check);
        Assert.True(_graph.CanRelease("owner"));
    }

    [Fact]
    public void Many_references_to_one_uid_take_linear_work()
    {
        const int References = 1000;
        var item = Waiting("a", [.. Enumerable.Repeat("a", References)]);
        Report(Counted(item with { Metadata = item.Metadata with { Name = "other" } }));
        Assert.InRange(_reads, 0, 10 * References);
    }

    [Fact]
    public void An_update_does_not_visit_the_waiting_ancestors()
    {
        const int Owners = 10;
        var items = Enumerable.Range(0, 200)
            .Select(i => Counted(Waiting($"{i}", [.. Enumerable.Range(0, i).TakeLast(Owners).Select(o => $"{o}")]))).ToList();
        foreach (var item in items) _graph.Upsert(item);
        _graph.BreakCircles();
        _reads = 0;

        Assert.False(Report(items[^1]).MayHaveCircles);
        Assert.InRange(_reads, 0, 10 * Owners);
    }

    [Fact]
    public void An_update_does_not_check_the_other_dependents_of_an_absent_owner()
    {
        _graph.Upsert(Item("a", ["absent"]));
        _graph.RemoveVirtual("absent");
        Assert.Equal(["a"], _graph.Upsert(Item("a", ["absent"])).Check);
        Assert.Equal(["b"], _graph.Upsert(Item("b", ["absent"], deleting: true)).Check);
    }

    private static PartialObject Waiting(string uid, params string[] owners) => Item(uid, owners, ["foregroundDeletion"], deleting: true);

    private GraphWork Report(PartialObject item)
    {
        var work = _graph.Upsert(item);
        foreach (var uid in work.Check.Distinct()) _graph.CanRelease(uid);
        return work;
    }

    private PartialObject Counted(PartialObject item) =>
        item with { Metadata = item.Metadata with { OwnerReferences = new CountedList(item.Owners, () => _reads++) } };

    private sealed class CountedList(IReadOnlyList<OwnerReference> items, Action read) : IReadOnlyList<OwnerReference>
    {
        public int Count => items.Count;

        public OwnerReference this[int index]
        {
            get
            {
                read();
                return items[index];
            }
        }

        public IEnumerator<OwnerReference> GetEnumerator() => Enumerable.Range(0, Count).Select(i => this[i]).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
