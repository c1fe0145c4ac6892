using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Keeps pods closed while a firewall has flushed the rules of network policies. These rules mark each packet that they see.
/// A table that cannot be flushed drops the packets of new connections that lack the mark. Not thread-safe.</summary>
internal sealed class PolicyGuard(IReadOnlyList<IpFamily> families, ICommandRunner commands, StartProgram start, ILogger log)
    : IAsyncDisposable
{
    private const string Table = "inet mk-policy-guard";
    private const string Mark = PolicyRules.SeenMark;

    /// <summary>The link of the agent's probe for <c>mk doctor</c>. The agent exempts it from the policies, so its packets lack the mark.
    /// </summary>
    private const string ProbeLink = "vethmkprobe";

    private OwnedTable? _table;
    private bool _hasFailed;

    /// <summary>Creates the table unless it exists. Pods get no new connections until the rules that set the mark are written.</summary>
    public async Task EnableAsync(CancellationToken cancellationToken)
    {
        if (_table is { IsLost: false })
        {
            return;
        }

        await DisableAsync();
        try
        {
            _table = await OwnedTable.CreateAsync(Table, Contents(), commands, start, cancellationToken);
            _hasFailed = false;
        }
        catch (CommandException e)
        {
            if (!_hasFailed)
            {
                log.PoliciesNotGuarded(e.Summary);
            }

            _hasFailed = true;
        }
    }

    /// <summary>Call it before the rules that set the mark are removed.</summary>
    public async Task DisableAsync()
    {
        if (_table is not null)
        {
            await _table.DisposeAsync();
            _table = null;
        }
    }

    public async ValueTask DisposeAsync() => await DisableAsync();

    private IEnumerable<string> Contents()
    {
        var protocols = string.Join(", ", families.Select(family => family == IpFamily.V4 ? "ipv4" : "ipv6"));
        var ofCluster = $"meta nfproto {{ {protocols} }}";

        // As in the policies' own rules, existing connections go on, but a SYN is always checked.
        yield return $"add chain {Table} unseen";
        yield return $"add rule {Table} unseen tcp flags & (syn | ack) == syn drop";
        yield return $"add rule {Table} unseen ct state established,related accept";
        yield return $"add rule {Table} unseen drop";

        // This chain directly follows the table mangle of iptables, and clears the mark so that no other program sees it.
        yield return $"add chain {Table} forward {{ type filter hook forward priority -149; }}";
        yield return $"add rule {Table} forward meta mark & {Mark} != 0 meta mark set meta mark ^ {Mark} accept";
        yield return $"add rule {Table} forward iifname \"{ProbeLink}\" accept";
        yield return $"add rule {Table} forward oifname \"{ProbeLink}\" accept";
        yield return $"add rule {Table} forward {ofCluster} iifname \"veth*\" goto unseen";
        yield return $"add rule {Table} forward {ofCluster} oifname \"veth*\" goto unseen";

        // Policies rely on the check of senders, which is in another table of iptables and can be flushed alone.
        yield return $"add chain {Table} senders {{ type filter hook prerouting priority -299; }}";
        yield return $"add rule {Table} senders {ofCluster} iifname \"veth*\" fib saddr . iif oif missing drop";
    }
}
