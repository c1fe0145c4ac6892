using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Keeps <see cref="PodPacketRules"/> up to date with the pods of this node, and logs which namespaces exceed a limit.</summary>
public sealed partial class PodPacketLoop(ProxyOptions options, PodAddresses addresses, ICommandRunner commands, TimeProvider time,
    ILogger log)
{
    private readonly IPNetwork[] _podNetworks = [.. IpFamily.ParseNetworks(options.ClusterCidr)];
    private readonly NftablesSync _table = new(commands, PodPacketRules.Table);
    private readonly WorkQueue<string> _queue = new(time);

    public IEventRecorder? Events { get; init; }

    public IReadOnlyList<LocalPod> Pods { get; private set; } = [];

    /// <summary>The delay lets many new pods share one write.</summary>
    public void RequestSync() => _queue.AddAfter("pod packets", TimeSpan.FromSeconds(2));

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        ReconcileLoop.RunAsync(_queue, 1, (_, stop) => SyncAsync(stop), log, cancellationToken);

    /// <summary>Updates the rules, or logs a warning if nftables is unavailable. Not thread-safe.</summary>
    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReadPodsAsync(cancellationToken);
            if (_table.HeldChains > 0 && !await _table.LostRulesAsync(cancellationToken)) await LogDropsAsync(cancellationToken);
            var table = PodPacketRules.Build(_podNetworks, Pods, options.NamespaceDnsRate, options.MultiTenant);
            await _table.ApplyAsync(table, cancellationToken);
        }
        catch (CommandException e)
        {
            log.PodPacketsNotFiltered(e.Message.Split('\n')[0]);
        }
    }

    /// <summary>The runtime's results can be stale, or belong to another node on this machine, so a pod's link must exist here.</summary>
    private async Task ReadPodsAsync(CancellationToken cancellationToken)
    {
        var links = await commands.RequireAsync("ip", ["-brief", "link"], null, cancellationToken);
        var names = links.Split('\n').Select(line => line.Split('@', ' ')[0]).ToHashSet(StringComparer.Ordinal);
        try
        {
            Pods = [.. addresses.ReadPods().Where(p => p is { Namespace: not null, Link: not null } && names.Contains(p.Link))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.LocalPodsNotRead(e.Message);
        }
    }

    private async Task LogDropsAsync(CancellationToken cancellationToken)
    {
        var counters = await commands.RunAsync("nft", [$"reset counters table {PodPacketRules.Table}"], null, cancellationToken);
        foreach (var found in UsedCounter().Matches(counters.Output).Select(m => m.Groups))
        {
            var (ns, kind) = (found["namespace"].Value, found["kind"].Value);
            var limit = NamespaceLimits.Of(kind);
            log.NamespaceLimitExceeded(ns, kind, found["packets"].Value, limit.Refuse(""));
            Events?.Event(NamespaceLimits.Subject(ns), "Warning", "PacketsDropped", limit.Explain("Its pods send too many packets"));
        }
    }

    [GeneratedRegex(@"counter (?<kind>\w+)/(?<namespace>\S+) \{\s+packets (?<packets>[1-9]\d*)")]
    private static partial Regex UsedCounter();
}
