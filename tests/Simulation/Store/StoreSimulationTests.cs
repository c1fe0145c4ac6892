namespace MiniKube.Simulation.Tests.Store;

/// <summary>Simulates complete members with many seeds. A failing seed is run again to show its trace.</summary>
public sealed class StoreSimulationTests
{
    [Fact]
    [Trait("Budget", "Seeds")]
    public void Every_seed_passes()
    {
        var batch = Batch.FromEnvironment(Budget.Seeds(quick: 20, total: 1000));
        if (batch.Run() is { } finding) Assert.Fail(finding.ToString());
        // The share is taken of at least 500 histories, because one hard seed would exceed it in a small batch.
        Assert.True(
            batch.Undecided <= Math.Max(batch.Explained, 500) / 50,
            $"{batch.Undecided} histories could not be checked, {batch.Explained} are linearizable");
    }

    [Theory]
    [Trait("Budget", "Seeds")]
    [InlineData(Disks.DiskSickness.Full)]
    [InlineData(Disks.DiskSickness.ReadOnly)]
    [InlineData(Disks.DiskSickness.IoErrors)]
    [InlineData(Disks.DiskSickness.Hangs)]
    [InlineData(Disks.DiskSickness.NearlyFull)]
    [InlineData(Disks.DiskSickness.Slow)]
    public void A_minority_with_sick_disks_holds_nobody_back(Disks.DiskSickness sickness)
    {
        (int first, int count) = Budget.Seeds(quick: 4, total: 50);
        foreach (int seed in Enumerable.Range(first, count)) StoreWorld.Run(StoreSettings.ForSickness(sickness, seed));
    }

    [Fact]
    [Trait("Budget", "Seeds")]
    public void Writes_resume_whenever_a_majority_is_well()
    {
        (int first, int count) = Budget.Seeds(quick: 10, total: 200);
        foreach (int seed in Enumerable.Range(first, count)) StoreWorld.Run(StoreSettings.ForOutages(seed));
    }

    [Theory]
    [Trait("Budget", "Seeds")]
    [InlineData(1200)]
    [InlineData(2500)]
    [InlineData(8000)]
    public void No_write_fails_because_the_disks_are_slow(int syncMillis)
    {
        (int first, int count) = Budget.Seeds(quick: 2, total: 20);
        foreach (int seed in Enumerable.Range(first, count)) StoreWorld.Run(StoreSettings.ForSlowDisks(syncMillis, seed));
    }

    [Fact]
    public void The_same_seed_gives_the_same_run()
    {
        foreach (int seed in (int[])[3, 7, 12, 27, 28])
        {
            // They run concurrently, so that shared state or random hash codes would show.
            var worlds = new StoreWorld[2];
            Thread[] threads =
                [.. Enumerable.Range(0, 2).Select(i => new Thread(() => worlds[i] = StoreWorld.Run(StoreSettings.FromSeed(seed))))];
            foreach (Thread thread in threads) thread.Start();
            foreach (Thread thread in threads) thread.Join();
            StoreWorld first = worlds[0], second = worlds[1];
            Assert.True(first.Queue.Count > 1000);
            Assert.Equal(first.Queue.Count, second.Queue.Count);
            Assert.Equal(first.Trace.Digest, second.Trace.Digest);
        }
    }
}
