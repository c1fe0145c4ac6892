namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>Concurrent clients of two API servers that are killed, paused and restarted: every object must be linearizable, no write lost,
/// and watches must tell exactly what happened.</summary>
[Collection(ChaosCollection.Name)]
public sealed class ConsistencyTests(ITestOutputHelper output)
{
    /// <summary>One round, or as many as fit into MK_CHAOS_SECONDS. MK_CHAOS_SEED repeats the seed of a round.</summary>
    [Fact]
    public async Task Api_servers_keep_their_word_while_they_are_killed_and_paused()
    {
        await using var cluster = await ApiCluster.StartAsync();
        var began = Clients.Recorder.Now;
        var seed = ChaosRun.Seed;
        do await RunAsync(cluster, seed++);
        while (Clients.Recorder.Now - began < ChaosRun.Longer.TotalMicroseconds);
    }

    private async Task RunAsync(ApiCluster cluster, int seed)
    {
        var round = new ApiRound(cluster, seed);
        var problems = await round.RunAsync();
        output.WriteLine($"seed {seed}: {round}");
        if (problems.Count == 0) return;
        var file = Path.Combine(Path.GetTempPath(), $"mk-chaos-api-{seed}-{DateTime.UtcNow:HHmmss}.txt");
        await File.WriteAllLinesAsync(file,
            [.. problems, $"{round}", .. round.History, .. cluster.Servers.Select(s => $"── {s.Name}\n{s.Output}")]);
        Assert.Fail($"seed {seed}: {problems.Count} problems (MK_CHAOS_SEED={seed}; history and logs in {file})\n{string.Join('\n', problems.Take(15))}\n{round}");
    }
}
