using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Keeps pods from filling the node's connection tracking table, which would block all new connections for days. When it is
/// nearly full, the clients with the most entries lose them, and pods are also throttled. A fixed limit per pod would be simpler, but
/// the kernel enforces it with a list that each new connection has to search.</summary>
public sealed class ConnectionPressure(IReadOnlyList<IPNetwork> podNetworks, ICommandRunner commands, TimeProvider time, ILogger log)
{
    /// <summary>Fractions of the table: when entries are removed, how many are left, and how many any client may have.</summary>
    private const double Threshold = 0.8, Target = 0.5, SmallShare = 0.002;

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
                log.ConnectionTableNotRelieved(e.Message);
            }
        }
    }

    private async Task RelieveAsync(double usage, CancellationToken cancellationToken)
    {
        var sample = await commands.RunAsync("sh", ["-c", Sample], null, cancellationToken);
        var entries = sample.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (entries.Length == 0) throw new CommandException(sample.Error.Trim());
        var owners = Largest(entries, excess: entries.Length * (1 - (Target / usage))).ToList();
        log.ConnectionTableNearlyFull(string.Join(", ", owners.Select(o => $"{o.Client}").Distinct().DefaultIfEmpty("none")));
        foreach (var (client, server) in owners) _removals.Add($"--orig-src {client}" + (server is null ? "" : $" --reply-src {server}"));
        var throttles = string.Concat(owners.Where(o => o.Server is null).Select(o => PodPacketRules.Throttle(o.Client)));
        if (throttles.Length > 0) await commands.RequireAsync("nft", ["-f", "-"], throttles, cancellationToken);
    }

    /// <summary>The largest owners that together have the excess. Small ones, such as the clients of a busy server, are spared.</summary>
    private IEnumerable<Owner> Largest(string[] entries, double excess)
    {
        foreach (var (owner, count) in entries.Select(OwnerOf).OfType<Owner>().CountBy(o => o).OrderByDescending(c => c.Value))
        {
            if (excess <= 0 || count < entries.Length * SmallShare) yield break;
            excess -= count;
            yield return owner;
        }
    }

    /// <summary>A client that is not a pod may be a node that forwards for many, so it has a separate count for each server.</summary>
    private Owner? OwnerOf(string entry) =>
        entry.Split(" src=").Skip(1).Select(rest => IPAddress.Parse(rest.Split(' ')[0])).ToList() is [var client, var server]
            ? new Owner(client, podNetworks.Any(n => n.Contains(client)) ? null : server)
            : null;

    /// <summary>Discards the output, which can reach 50 MB. conntrack also exits with an error if no entries match.</summary>
    private async Task RemoveAsync(string filter, CancellationToken cancellationToken)
    {
        var result = await commands.RunAsync("sh", ["-c", $"exec conntrack -D {filter} >/dev/null"], null, cancellationToken);
        if (result.ExitCode != 0 && !result.Error.Contains("flow entries", StringComparison.Ordinal))
            log.ConnectionTableNotRelieved(result.Error.Trim());
    }

    /// <summary>The settings exist only once the kernel has loaded connection tracking.</summary>
    private static double Setting(string name)
    {
        var file = "/proc/sys/net/netfilter/nf_conntrack_" + name;
        return File.Exists(file) ? double.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture) : 0;
    }

    /// <param name="Server">Null if the client is a pod.</param>
    private sealed record Owner(IPAddress Client, IPAddress? Server);
}
