using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Keeps pods from filling the node's connection tracking table, which would block all new connections for days. When it is
/// nearly full, the pods with the most entries lose them, and are throttled. A fixed limit per pod would be simpler, but the kernel
/// enforces it with a list that each new connection has to search.</summary>
public sealed class ConnectionPressure(IReadOnlyList<IPNetwork> podNetworks, ICommandRunner commands, TimeProvider time, ILogger log)
{
    /// <summary>Fractions of the table: when entries are removed, and how many are left.</summary>
    private const double Threshold = 0.8, Target = 0.5;

    /// <summary>The kernel lists entries in the order of their hashes, so the first ones are a random sample.</summary>
    private const string Sample = "conntrack -L | head -n 4000";

    private readonly WorkQueue<string> _removals = new(time);

    /// <summary>Returns the fraction of the table that is in use.</summary>
    public Func<double> Usage { get; init; } = () => Setting("max") is > 0 and var max ? Setting("count") / max : 0;

    /// <summary>Runs until cancelled. Removals take seconds, so throttling does not wait for them.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => new LoopGroup(time)
        .Add("checks", CheckAsync)
        .Add("removals", stop => ReconcileLoop.RunAsync(_removals, 1, RemoveAsync, log, stop))
        .RunAsync(cancellationToken);

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            try
            {
                if (Usage() is >= Threshold and var usage) await RelieveAsync(usage, cancellationToken);
            }
            catch (CommandException e)
            {
                log.ConntrackFailed(e.Message);
            }
        }
    }

    private async Task RelieveAsync(double usage, CancellationToken cancellationToken)
    {
        var sample = await commands.RequireAsync("sh", ["-c", Sample], null, cancellationToken);
        var entries = sample.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var owners = Largest(entries, allowed: entries.Length * Target / usage).ToList();
        if (owners.Count == 0) return;
        var pods = owners.Select(o => o.Pod).Distinct().ToList();
        log.ConnectionTableNearlyFull(string.Join(", ", pods));
        foreach (var (pod, filter) in owners) _removals.Add($"{filter} {pod}");
        await commands.RequireAsync("nft", ["-f", "-"], string.Concat(pods.Select(PodPacketRules.Throttle)), cancellationToken);
    }

    /// <summary>The owners whose entries must go, so that pods have no more than the allowed number.</summary>
    private IEnumerable<Owner> Largest(string[] entries, double allowed)
    {
        var counts = entries.Select(OwnerOf).OfType<Owner>().CountBy(o => o).OrderByDescending(c => c.Value).ToList();
        var left = counts.Sum(c => c.Value);
        foreach (var (owner, count) in counts.TakeWhile(_ => left > allowed))
        {
            left -= count;
            yield return owner;
        }
    }

    /// <summary>An entry belongs to its client if that is a pod, and otherwise to its server: a node port can hide the client.</summary>
    private Owner? OwnerOf(string entry) => entry.Split(' ').Where(word => word.StartsWith("src=", StringComparison.Ordinal))
        .Zip(["--orig-src", "--reply-src"], (word, filter) => new Owner(IPAddress.Parse(word["src=".Length..]), filter))
        .FirstOrDefault(owner => podNetworks.Any(n => n.Contains(owner.Pod)));

    /// <summary>conntrack prints each entry that it removes, which can be 50 MB.</summary>
    private Task RemoveAsync(string filter, CancellationToken cancellationToken) =>
        commands.RunAsync("sh", ["-c", $"exec conntrack -D {filter} >/dev/null"], null, cancellationToken);

    /// <summary>The settings exist only once the kernel has loaded connection tracking.</summary>
    private static double Setting(string name)
    {
        var file = "/proc/sys/net/netfilter/nf_conntrack_" + name;
        return File.Exists(file) ? double.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture) : 0;
    }

    /// <param name="Filter">The option of conntrack that selects the entries.</param>
    private sealed record Owner(IPAddress Pod, string Filter);
}
