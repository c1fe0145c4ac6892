namespace MiniKube.Kubelet.Tests.Protections.NamespaceBudgets;

public sealed class NamespacePidsTests
{
    private static readonly PidLimits Limits = new(AllPods: 2730, OnePod: 1024);

    [Fact]
    public async Task A_namespace_that_nearly_has_all_its_process_ids_gets_one_warning()
    {
        await using var world = new WorkerWorld();
        var loop = Loop(world);

        Check(world, loop, a: 1800, b: 300);
        Check(world, loop, a: 1800, b: 300);

        Assert.Contains("Namespace a is at or near its limit of 1820 ", Assert.Single(world.Events), StringComparison.Ordinal);
        Assert.Null(world.NamespacePids);
    }

    [Fact]
    public async Task After_a_shortage_each_namespace_gets_a_fair_share_for_an_hour()
    {
        await using var world = new WorkerWorld();
        var loop = Loop(world);

        Check(world, loop, a: 1700, b: 1000);
        Assert.Equal(900, world.NamespacePids);
        Assert.Equal(2, world.Events.Count(e => e.Contains("The limit was lowered", StringComparison.Ordinal)));
        Assert.Equal(3, world.Events.Count(e => e.Contains("limit node-pids", StringComparison.Ordinal)));

        world.Time.Advance(59 * 60);
        Check(world, loop, a: 0, b: 0);
        Assert.Equal(900, world.NamespacePids);

        world.Time.Advance(2 * 60);
        Check(world, loop, a: 0, b: 0);
        Assert.Equal(1820, world.NamespacePids);
    }

    [Fact]
    public void A_fair_share_does_not_fall_below_a_sixteenth() => Assert.Equal(170, Limits.FairShare(Enumerable.Repeat(27L, 100)));

    private static NamespacePids Loop(WorkerWorld world) => new(
        () => ((string[])["a", "b", "small"]).Select(ns => new Pod { Metadata = new ObjectMeta { Namespace = ns } }),
        world, "/", Limits, world, world.Time);

    private static void Check(WorkerWorld world, NamespacePids loop, long a, long b)
    {
        (world.Tasks["/kubepods/ns-a"], world.Tasks["/kubepods/ns-b"], world.Tasks["/kubepods/ns-small"]) = (a, b, 20);
        world.Tasks["/kubepods"] = a + b + 20;
        loop.Check();
    }
}
