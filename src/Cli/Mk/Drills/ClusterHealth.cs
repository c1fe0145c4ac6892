using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Drills;

/// <summary>The healthy cluster with which drills and mysteries begin and end.</summary>
internal sealed class ClusterHealth(LocalCluster cluster, KubeClient client, TimeProvider time)
{
    private static readonly TimeSpan RepairLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Health checks get time, because the machine may be busy. What a user has broken is reported at once.</summary>
    /// <param name="purpose">What needs the cluster, such as "a drill".</param>
    public async Task RequireAsync(string purpose, CancellationToken cancellationToken)
    {
        var isBroken = cluster.Faults.Read().Count > 0 || cluster.Processes.Any(p => p.Find() is not { IsPaused: false });
        var problems = await LastingProblemsAsync(isBroken ? TimeSpan.Zero : RepairLimit, cancellationToken);
        if (problems.Count > 0)
            throw new CommandException(
                $"{purpose} needs a healthy cluster; repair it with `mk up` first:\n  {string.Join("\n  ", problems)}");
    }

    /// <summary>Ends all faults, and starts what is not running.</summary>
    public async Task RepairAsync()
    {
        foreach (var process in cluster.Processes) process.Resume();
        // First, because a member of the store must not be started without its disk.
        await cluster.Faults.HealAsync(null, CancellationToken.None);
        foreach (var process in cluster.Processes) await process.StartAsync(CancellationToken.None);
    }

    /// <summary>Waits until every process and node is healthy.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        if (await LastingProblemsAsync(RepairLimit, cancellationToken) is { Count: > 0 } problems)
            throw new CommandException($"the cluster does not recover:\n  {string.Join("\n  ", problems)}");
    }

    private async Task<IReadOnlyList<string>> LastingProblemsAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (true)
        {
            var problems = await ProblemsAsync(cancellationToken);
            if (problems.Count == 0 || time.GetElapsedTime(begin) > limit) return problems;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<string>> ProblemsAsync(CancellationToken cancellationToken)
    {
        var processes = await cluster.Monitor.ReadStatusAsync(TimeSpan.Zero, cancellationToken);
        var problems = processes.Where(p => !p.IsHealthy).Select(p => $"{p.Process.Name}: {p.Reason}").ToList();
        if (problems.Count > 0) return problems;
        try
        {
            return [.. (await Nodes.NotReadyAsync(client, cancellationToken)).Select(n => $"{n} is not Ready")];
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException)
        {
            return [e.Message];
        }
    }
}
