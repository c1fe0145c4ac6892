namespace MiniKube.Benchmarks.Cluster;

/// <summary>The whole cluster on this machine, measured from outside: idle cost, and each kind of failover.
/// Then the idle machines of <c>mk init</c> and <c>mk join</c>.</summary>
internal static class ClusterBenchmark
{
    private const int FailoverRounds = 3;

    /// <returns>0 when every target was met.</returns>
    public static async Task<int> RunAsync(ClusterBenchmarkOptions options)
    {
        if (Directory.Exists(options.State))
            throw new InvalidOperationException(
                $"{options.State} exists: `mk down --wipe --state {options.State}` first, or give another --state");
        var findings = new List<Finding>();
        void Note(Finding finding)
        {
            findings.Add(finding);
            Console.WriteLine(finding);
        }

        if (options.Only is not ["machines"]) ProgramForm.Print(options.Mk, "mk");
        Console.WriteLine(Finding.Heading);
        if (options.Only is not ["machines"])
        {
            await using var cluster = new MeasuredCluster(options);
            await cluster.MkAsync("up");
            if (options.Wants("idle"))
                foreach (var finding in await IdleMeasurement.RunAsync(cluster, TimeSpan.FromSeconds(options.IdleSeconds), "start"))
                    Note(finding);
            if (options.Wants("failover")) await FailoverAsync(cluster, Note);
            if (options.Wants("kubelet")) Note(await KubeletFailover.RunAsync(cluster));
            foreach (var finding in options.Wants("pods") ? await PodMeasurement.OneByOneAsync(cluster) : []) Note(finding);
            if (options.Wants("scale")) Note(await PodMeasurement.AtOnceAsync(cluster));
            if (options.Wants("services")) Note(await ServiceMeasurement.RunAsync(cluster));
        }

        if (options.Wants("machines")) await MachinesMeasurement.RunAsync(options, Note);
        var unmet = findings.Count(f => !f.IsMet);
        Console.WriteLine($"{findings.Count - unmet} of {findings.Count} targets met");
        return unmet == 0 ? 0 : 1;
    }

    private static async Task FailoverAsync(MeasuredCluster cluster, Action<Finding> note)
    {
        note(await StoreFailover.RunAsync(cluster, FailoverRounds));
        note(await ApiServerFailover.RunAsync(cluster, FailoverRounds));
        foreach (var kill in new[] { true, false })
        {
            note(await LeaderFailover.SchedulerAsync(cluster, kill));
            note(await LeaderFailover.ControllerManagerAsync(cluster, kill));
        }
    }
}
