using MiniKube.Benchmarks.Cluster;

namespace MiniKube.Benchmarks.Testing;

/// <summary>The cost of <c>mk up --simulated</c> and of <c>mk get pods</c>. They take turns with the originals.</summary>
/// <param name="mk">The path of the program.</param>
internal sealed class CommandMeasurement(string mk, int rounds, string folder)
{
    private const string Up = "up --simulated";
    private const double UpGoal = 5, GetGoal = 2;

    /// <summary>The kernel reports CPU time in hundredths of a second, so a round is the mean of several runs.</summary>
    private const int GetsPerRound = 10;

    public async Task UpAsync(EnvtestPeer? peer)
    {
        List<(double Seconds, double CpuSeconds)> ours = [];
        List<double> original = [];
        for (var round = 0; round < rounds; round++)
        {
            ours.Add(await StolenTime.AvoidAsync(StartAsync));
            if (peer is not null) original.Add((await StolenTime.AvoidAsync(peer.MeasureAsync)).Seconds);
        }

        Print($"mk {Up}, CPU time", [.. ours.Select(m => m.CpuSeconds)], "s");
        Compare($"mk {Up}", [.. ours.Select(m => m.Seconds)], "etcd and kube-apiserver", original, UpGoal, "s");
    }

    /// <param name="kubectl">Its path, or empty.</param>
    public async Task GetAsync(string kubectl)
    {
        await using var cluster = new SimulatedCluster(mk, folder);
        foreach (var command in (string[])[Up, "create deployment web --image=nginx --replicas=10", "rollout status deployment/web"])
            await cluster.MkAsync(command);
        List<double> ours = [], original = [];
        for (var round = 0; round < rounds; round++)
        {
            ours.Add(await CpuMillisecondsAsync(cluster, mk));
            if (kubectl.Length > 0) original.Add(await CpuMillisecondsAsync(cluster, kubectl));
        }

        Compare("mk get pods, CPU time", ours, "kubectl get pods, CPU time", original, GetGoal, "ms");
    }

    private async Task<(double Seconds, double CpuSeconds)> StartAsync()
    {
        await using var cluster = new SimulatedCluster(mk, folder);
        var before = ProcessTree.CpuSeconds();
        var seconds = await cluster.MkAsync(Up);
        return (seconds, ProcessTree.CpuSeconds(cluster.Open().Processes.Select(p => p.Find()?.Pid).OfType<int>()) - before);
    }

    private static async Task<double> CpuMillisecondsAsync(SimulatedCluster cluster, string program)
    {
        await cluster.RunAsync(program, "get pods", Scratch.Interrupted); // fills kubectl's cache of discovery
        var before = ProcessTree.CpuSeconds();
        for (var i = 0; i < GetsPerRound; i++) await cluster.RunAsync(program, "get pods", Scratch.Interrupted);
        return (ProcessTree.CpuSeconds() - before) * 1000 / GetsPerRound;
    }

    private static void Compare(string what, List<double> ours, string peer, List<double> original, double goal, string unit)
    {
        if (original.Count == 0)
        {
            Print(what, ours, unit);
            return;
        }

        var (own, theirs) = (Finding.Median(ours), Finding.Median(original));
        Console.WriteLine(new Finding(what, own, theirs / goal, unit,
            FormattableString.Invariant($"{Finding.Spread(ours)}, {theirs / own:0.0} times as fast")));
        Print(peer, original, unit);
    }

    private static void Print(string what, List<double> figures, string unit) =>
        Console.WriteLine(FormattableString.Invariant($"{what,-58}{Finding.Median(figures),8:0.00} {unit,-32}{Finding.Spread(figures)}"));
}
