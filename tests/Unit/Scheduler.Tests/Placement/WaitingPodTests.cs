using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.Scheduler.Tests.Placement.Place;

namespace MiniKube.Scheduler.Tests.Placement;

/// <summary>A pod that did not fit is scheduled soon after the change that it waits for.</summary>
public sealed class WaitingPodTests : IDisposable
{
    private static readonly Node Zoned = Make.Node("a", labels: new() { [Zone] = "1" });
    private readonly World _world = new();

    public void Dispose() => _world.Dispose();

    [Fact]
    public Task The_node_is_uncordoned()
    {
        var cordoned = Make.Node("a", cordoned: true);
        _world.Nodes(cordoned);
        return WaitsAsync(App("web"), () => _world.Watch.NodeUpdated(cordoned, Make.Node("a")));
    }

    [Theory]
    [InlineData("selector")]
    [InlineData("affinity")]
    [InlineData("spread")]
    public Task The_node_gets_the_missing_label(string rule)
    {
        _world.Nodes(Make.Node("a"));
        var pod = App("web", rule == "affinity" ? Near(Term("web")) : null, rule == "spread" ? [Even()] : []);
        if (rule == "selector") pod = pod with { Spec = pod.Spec! with { NodeSelector = Zoned.Labels } };
        return WaitsAsync(pod, () => _world.Watch.NodeUpdated(Make.Node("a"), Zoned));
    }

    [Fact]
    public Task A_node_with_the_topology_key_joins()
    {
        _world.Nodes(Make.Node("b"));
        return WaitsAsync(App("web", Near(Term("web"))), () => _world.Nodes(Zoned));
    }

    [Fact]
    public Task Its_partner_gets_a_node()
    {
        _world.Nodes(Zoned);
        return WaitsAsync(App("web", Near(Term("db"))), () => _world.Watch.PodAdded(Running("db")));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public Task The_pod_in_its_way_is_deleted_or_relabelled(bool spread, bool relabelled)
    {
        var other = Running("web");
        _world.Nodes(Zoned, Make.Node("b", cordoned: true, labels: new() { [Zone] = "2" })).Watch.PodAdded(other);
        return WaitsAsync(spread ? App("web", null, Even()) : App("web", AwayFrom(Term("web"))), () =>
        {
            if (relabelled) _world.Watch.PodUpdated(other, other with { Metadata = other.Metadata! with { Labels = null } });
            else _world.Watch.PodDeleted(other);
        });
    }

    private static Pod Running(string app)
    {
        var pod = App(app);
        return pod with { Metadata = pod.Metadata! with { Name = "running" }, Spec = pod.Spec! with { NodeName = "a" } };
    }

    private async Task WaitsAsync(Pod pod, Action change)
    {
        Assert.Null(await _world.ScheduleAsync(pod));
        change();
        _world.Time.Advance(TimeSpan.FromSeconds(5));
        await _world.DrainAsync();
        Assert.Equal("a", _world.Bound.GetValueOrDefault(pod.Name));
    }
}
