using MiniKube.Benchmarks.Scale.Load;

namespace MiniKube.Benchmarks.Tests.Scale;

public sealed class LoadPlanTests
{
    private readonly Workload[] _full = LoadPlan.For(150_000, "load");

    [Fact]
    public void The_full_plan_is_that_of_ClusterLoader2()
    {
        Assert.Equal(Enumerable.Repeat(3000, 50), _full.GroupBy(w => w.Namespace).Select(all => all.Sum(w => w.Replicas)));
        Assert.Equal([(5, 15_000, 7500), (30, 1250, 625), (250, 150, 75)],
            _full.GroupBy(w => w.Replicas).Select(all => (all.Key, all.Count(), all.Count(w => w.HasService))).Order());
        Assert.Equal(_full.Length, _full.DistinctBy(w => w.Name).Count());
        Assert.Equal(_full, LoadPlan.For(150_000, "load"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(123)]
    [InlineData(3001)]
    public void A_plan_has_exactly_the_pods_that_were_asked_for(int pods) =>
        Assert.Equal(pods, LoadPlan.For(pods, "a").Sum(w => w.Replicas));

    [Fact]
    public void The_part_that_is_rolled_out_has_its_share_of_the_pods_and_all_sizes()
    {
        var part = LoadPlan.Part(_full, 0.1);

        Assert.InRange(part.Sum(w => w.Replicas), 15_000, 15_249);
        Assert.Equal([5, 30, 250], part.Select(w => w.Replicas).Distinct().Order());
        Assert.Single(LoadPlan.Part(LoadPlan.For(1, "a"), 0.1));
    }

    [Fact]
    public async Task A_failed_call_ends_a_phase_that_is_waiting_for_its_pods() => await Assert.ThrowsAsync<InvalidDataException>(() =>
        new Pace(100_000, 1).RunAsync(_full, (_, _) => Task.FromException(new InvalidDataException()), () => 0, default));

    [Fact]
    public async Task Nothing_is_ordered_while_too_many_pods_are_starting()
    {
        using var stop = new CancellationTokenSource();
        var (ordered, checks) = (0, 0);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new Pace(100_000, 12).RunAsync(LoadPlan.For(100, "a"), (w, _) => Task.FromResult(ordered += w.Replicas), Done, stop.Token));

        Assert.Equal(20, ordered);

        int Done()
        {
            if (++checks == 10) stop.Cancel();
            return 5;
        }
    }
}
