using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Conntrack;
using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Keeps pods from using up the node's connection tracking table, or its source ports for one server. Either would block new
/// connections for days. When one is nearly used up, the namespaces with the most entries lose some and are throttled. A fixed limit would
/// be simpler, but the kernel enforces it with a list that each new connection has to search.</summary>
public sealed class ConnectionPressure(IReadOnlyList<IPNetwork> podNetworks, Func<IReadOnlyList<LocalPod>> pods, ICommandRunner commands,
    TimeProvider time, ILogger log)
{
    /// <summary>Fractions of the capacity: when entries are removed, how many are left, and how many any tenant may have.</summary>
    private const double Threshold = 0.8, Target = 0.5, SmallShare = 0.002;

    private const int SourcePorts = 65_536 - 1024;

    /// <summary>The kernel lists entries in the order of their hashes, so the first ones are a random sample.</summary>
    private const string Sample = "conntrack -L | head -n 4000";

    private static readonly Limit Entries = new("connection-tracking-entries", 80, "percent")
    {
        IsForTenants = true,
        Amount = "80% of nf_conntrack_max",
        Rule = "The entries in a node's connection tracking table, checked every second. Above that, the namespaces or outside "
            + "clients with the most entries lose them, pod by pod, until half of the table is free, which can break their "
            + "connections. For a minute, these pods can each open 100 connections per second. The namespace gets an event.",
        InKubernetes = "Once the table is full, the kernel drops the new connections of all pods.",
    };

    private static readonly Limit Ports = new("source-ports-per-server", 80, "percent")
    {
        IsForTenants = true,
        Amount = "80%, or about 51,000 connections",
        Rule = "The source ports of a node that pods use for one server address and port, not counting TIME_WAIT. Above that, the "
            + "largest namespaces lose connections to that server until half of the ports are free. The namespace gets an event. A "
            + "pod can still use up the ports for a few seconds, and source ports below 1024 are not protected.",
        InKubernetes = "Once the ports are used up, no pod of the node can connect to that server.",
    };

    private readonly FlowRemoval _removals = new(commands, time, log);

    public IEventRecorder? Events { get; set; }

    /// <summary>Returns the number of entries in the table, and its capacity.</summary>
    public Func<(double Count, double Max)> Usage { get; init; } = () => (Setting("count"), Setting("max"));

    /// <summary>Runs until cancelled. Removals take seconds, so throttling does not wait for them.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => new LoopGroup(time)
        .Add("checks", CheckAsync)
        .Add("removals", _removals.RunAsync)
        .RunAsync(cancellationToken);

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            try
            {
                var (count, max) = Usage();
                if (max > 0 && count >= Threshold * Math.Min(max, SourcePorts)) await RelieveAsync(count, max, cancellationToken);
            }
            catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                log.ConnectionTableNotRelieved(e.Message);
            }
        }
    }

    private async Task RelieveAsync(double count, double max, CancellationToken cancellationToken)
    {
        var sample = await commands.RunAsync("sh", ["-c", Sample], null, cancellationToken);
        var entries = sample.Output.Split('\n').Select(TrackedConnection.Parse).OfType<TrackedConnection>().ToList();
        if (entries.Count == 0) throw new CommandException(sample.Error.Trim());
        var sampled = entries.Count / count;

        // A client that is not a pod may be a node that forwards for many, so it has a separate count for each server.
        var fromTable = RemoveLargest(Entries, "connection tracking entries", max * sampled,
            [.. entries.Select(e => new Owner(e.Client, IsPod(e.Client) ? null : e.Server))], filter: []);
        var tenants = fromTable.Select(TenantOf).ToHashSet(StringComparer.Ordinal);
        foreach (var pool in entries.Where(e => e.PortPool is not null && IsPod(e.Client)).GroupBy(e => e.PortPool!))
        {
            var (protocol, server, port) = pool.Key;
            var fromPool = RemoveLargest(Ports, $"source ports for {protocol} port {port} of {server}", SourcePorts * sampled,
                [.. pool.Select(e => new Owner(e.Client, e.Server))], filter: ["-p", protocol, "--reply-port-src", port]);
            tenants.UnionWith(fromPool.Select(TenantOf));
        }

        var throttles = string.Concat(fromTable.Select(o => o.Client).Where(IsPod).Select(PodPacketRules.Throttle)
            .Concat(pods().Where(p => tenants.Contains(p.Namespace!)).Select(PodPacketRules.ThrottleWithNamespace)));
        if (throttles.Length > 0) await commands.RequireAsync("nft", ["-f", "-"], throttles, cancellationToken);
    }

    /// <summary>Repeatedly takes the largest pod of the namespace that has the most entries left. Small tenants, such as a busy server's
    /// clients, are spared.</summary>
    /// <param name="filter">Further <c>conntrack</c> options that select the entries.</param>
    /// <param name="capacity">Scaled to the size of the sample.</param>
    /// <returns>The owners that lose their entries; none below the threshold.</returns>
    private List<Owner> RemoveLargest(Limit limit, string resource, double capacity, List<Owner> entries, string[] filter)
    {
        if (entries.Count < Threshold * capacity) return [];
        var largestFirst = entries.CountBy(o => o).GroupBy(o => TenantOf(o.Key)).SelectMany(Rank)
            .Where(o => o.TenantCount >= SmallShare * capacity).OrderByDescending(o => o.TenantCount);
        var (removed, left) = (new List<Owner>(), entries.Count);
        foreach (var (owner, count, _) in largestFirst)
        {
            if (left <= Target * capacity) break;
            left -= count;
            removed.Add(owner);
        }
        log.RemovingConnections(resource, string.Join(", ", removed.Select(TenantOf).Distinct().DefaultIfEmpty("none")), limit.Refuse(""));
        foreach (var ns in removed.Select(TenantOf).Intersect(pods().Select(p => p.Namespace)))
            Events?.Event(NamespaceLimits.Subject(ns!), "Warning", "ConnectionsRemoved", limit.Explain($"Its pods use too many {resource}"));
        _removals.Add(removed.Select(owner => owner.DeleteArguments(filter)));
        return removed;
    }

    /// <summary>Gives each owner the number of entries that its tenant has left once the tenant's larger owners are removed.</summary>
    private static IEnumerable<(Owner Owner, int Count, int TenantCount)> Rank(IEnumerable<KeyValuePair<Owner, int>> tenant)
    {
        var total = 0;
        foreach (var (owner, count) in tenant.OrderBy(o => o.Value))
        {
            total += count;
            yield return (owner, count, total);
        }
    }

    private bool IsPod(IPAddress client) => podNetworks.Any(n => n.Contains(client));

    /// <summary>The namespace of a pod of this node. Any other client is a tenant of its own.</summary>
    private string TenantOf(Owner owner)
    {
        var address = owner.Client.ToString();
        return pods().LastOrDefault(p => p.Addresses.Contains(address))?.Namespace
            ?? (owner.Server is null ? address : $"{address} (to {owner.Server})");
    }

    /// <summary>The settings exist only once the kernel has loaded connection tracking.</summary>
    private static double Setting(string name)
    {
        var file = "/proc/sys/net/netfilter/nf_conntrack_" + name;
        return File.Exists(file) ? double.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture) : 0;
    }

    /// <param name="Server">Null for the client's entries for all servers.</param>
    private sealed record Owner(IPAddress Client, IPAddress? Server)
    {
        public string[] DeleteArguments(string[] filter) => Server is null
            ? ["-D", "--orig-src", $"{Client}", .. filter]
            : ["-D", "--orig-src", $"{Client}", "--reply-src", $"{Server}", .. filter];
    }
}
