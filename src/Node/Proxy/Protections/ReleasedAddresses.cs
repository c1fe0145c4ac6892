using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Conntrack;
using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Makes the kernel forget the flows of addresses that pods have given up. Tracked flows pass all policies, so the next pod with
/// the address would inherit them. Most pods of other nodes have no flows here, so their addresses are looked up together first.</summary>
public sealed class ReleasedAddresses(string nodeName, ICommandRunner commands, TimeProvider time, ILogger log)
{
    /// <summary>Changes of pods on other nodes wait so many times as long as the last write took. In a large cluster, there is always one.
    /// </summary>
    internal const int PauseFactor = 4;

    private const int MaxWaiting = 10_000;

    private static readonly string Search = typeof(ReleasedAddresses).Assembly.ReadText("find-flows.sh");

    private readonly FlowRemoval _flows = new(commands, time, log);
    private readonly WorkQueue<string> _searches = new(time);
    private readonly Lock _gate = new();
    private HashSet<(string? Pod, string Address, bool IsLocal)> _held = [];

    /// <summary>The released addresses of other nodes. Null if they are unknown: at the start, and if there were too many.</summary>
    private HashSet<string>? _waiting;
    private TimeSpan _pause;

    /// <summary>Whether to also forget flows that may belong to a running pod: those of addresses that were released before the first
    /// policy, and all UDP flows if it is unknown what was released. That breaks sessions.</summary>
    public bool MultiTenant { get; init; }

    /// <summary>Must be called after the rules for these pods are written, so that new flows are checked against them.</summary>
    /// <param name="hasPolicies">Without policies, no address of another node is looked up.</param>
    public void Update(IEnumerable<PolicyPod> pods, bool hasPolicies)
    {
        var released = _held;
        _held = [.. pods.Select(p => (p.Metadata.Uid, p.Ip!, p.NodeName == nodeName))];
        released.ExceptWith(_held);
        _flows.Add(released.Where(p => p.IsLocal).SelectMany(p => FlowsOf(p.Address)));
        lock (_gate)
        {
            if (!MultiTenant && (_waiting is null || !hasPolicies)) _waiting = [];
            if (!MultiTenant && !hasPolicies) return;
            _waiting?.UnionWith(released.Where(p => !p.IsLocal).Select(p => p.Address));
            if (MultiTenant && _waiting?.Count > MaxWaiting) _waiting = null;
            if (hasPolicies && _waiting is not { Count: 0 }) _searches.AddAfter("released addresses", _pause);
        }
    }

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(
        _flows.RunAsync(cancellationToken), ReconcileLoop.RunAsync(_searches, 1, (_, stop) => SearchAsync(stop), log, cancellationToken));

    private static string[][] FlowsOf(string address) => [["-D", "--orig-src", address], ["-D", "--reply-src", address]];

    private static string[][] AllFlowsOf(string protocol) => [["-D", "-p", protocol, "-f", "ipv4"], ["-D", "-p", protocol, "-f", "ipv6"]];

    private async Task SearchAsync(CancellationToken cancellationToken)
    {
        HashSet<string>? addresses;
        lock (_gate) (addresses, _waiting) = (_waiting, []);
        var started = time.GetTimestamp();
        _flows.Add(addresses is null ? [.. AllFlowsOf("udp"), .. AllFlowsOf("sctp")] : await FindAsync(addresses, cancellationToken));
        lock (_gate) _pause = time.GetElapsedTime(started) * PauseFactor;
    }

    /// <summary>If the search fails, each address is assumed to have flows.</summary>
    private async Task<IEnumerable<string[]>> FindAsync(HashSet<string> addresses, CancellationToken cancellationToken)
    {
        if (addresses.Count == 0) return [];
        try
        {
            var result = await commands.RunAsync("sh", ["-c", Search], string.Join('\n', addresses) + '\n', cancellationToken);
            if (result.ExitCode == 0 && result.Error.Contains("flow entries have been shown", StringComparison.Ordinal))
                return result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' '));
            log.ConntrackFailed(result.Error.Trim());
        }
        catch (CommandException e)
        {
            log.ConntrackFailed(e.Message);
        }
        return addresses.SelectMany(FlowsOf);
    }
}
