namespace MiniKube.Simulation.Tests.Raft;

/// <summary>
/// Runs many seeds. A failing seed is run again to show its trace. MK_SIM_SEED=n runs only that seed, MK_SIM_SEEDS=n sets the number of
/// seeds.
/// </summary>
public sealed class RaftSimulationTests
{
    private const int Batches = 5;

    [Theory]
    [Trait("Budget", "Seeds")]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Every_seed_passes(int batch)
    {
        (int first, int total) = Budget.Seeds(quick: 20, total: 500);
        int count = total / Batches;
        first += batch * count;
        if (int.TryParse(Environment.GetEnvironmentVariable("MK_SIM_SEED"), out int one)) (first, count) = (one, 1);
        else if (int.TryParse(Environment.GetEnvironmentVariable("MK_SIM_SEEDS"), out int many)) (first, count) = (batch * many, many);
        for (int seed = first; seed < first + count; seed++) RunSeed(SimulationSettings.FromSeed(seed));
    }

    [Fact]
    public void The_same_seed_gives_the_same_run()
    {
        var first = new List<string>();
        var second = new List<string>();
        World.Run(SimulationSettings.FromSeed(4), first);
        World.Run(SimulationSettings.FromSeed(4), second);
        Assert.True(first.Count > 100);
        Assert.Equal(first, second);
    }

    [Fact]
    public void A_healthy_cluster_serves_many_operations()
    {
        var world = World.Run(new SimulationSettings { Seed = 1, ChaosEvery = 0, MaxDelay = 2, MaxDiskMillis = 1 });
        Assert.True(world.History.Writes > 300, $"{world.History.Writes} writes");
        Assert.True(world.History.Reads > 100, $"{world.History.Reads} reads");
    }

    [Fact]
    [Trait("Budget", "Seeds")]
    public void Lease_reads_are_linearizable_while_clocks_agree()
    {
        (int first, int count) = Budget.Seeds(quick: 3, total: 20);
        for (int seed = first; seed < first + count; seed++)
            RunSeed(new SimulationSettings { Seed = seed, LeaseReads = true, ChaosEvery = 0, Loss = 0.05, MaxDelay = 20 });
    }

    [Theory]
    [InlineData(PlantedBug.ForgetVote)]
    [InlineData(PlantedBug.AckBeforeSync)]
    [InlineData(PlantedBug.StaleReads)]
    public void A_planted_bug_is_found(PlantedBug bug)
    {
        int found = 0;
        for (int seed = 0; seed < 200 && found == 0; seed++)
        {
            SimulationSettings settings = SimulationSettings.FromSeed(seed) with
            {
                Bug = bug,
                ChaosEvery = 60,
                Founders = 3,
                MembershipChanges = false,
                MaxDiskMillis = 40,
            };
            try
            {
                World.Run(settings);
            }
            catch (Exception e) when (e is InvariantBrokenException or MiniKube.Machinery.Raft.Log.RaftInvariantException)
            {
                found++;
            }
        }

        Assert.True(found > 0, $"{bug} was not found within 200 seeds");
    }

    private static void RunSeed(SimulationSettings settings)
    {
        try
        {
            World.Run(settings);
        }
        catch (Exception failure)
        {
            var trace = new List<string>();
            try
            {
                World.Run(settings, trace);
            }
            catch (Exception again)
            {
                Assert.Equal(failure.Message, again.Message);
            }

            Assert.Fail(
                $"seed {settings.Seed} ({settings}): {failure}\nthe last of {trace.Count} events:\n{string.Join('\n', trace.TakeLast(60))}");
        }
    }
}
