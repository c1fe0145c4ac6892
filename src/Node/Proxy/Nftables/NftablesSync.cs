using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Nftables;

/// <summary>Makes a table of nftables hold what is wanted. The first write replaces it in one transaction, and later ones change only what
/// differs. Not for concurrent use.</summary>
/// <param name="table">With its family: <c>ip kube-proxy</c>.</param>
public sealed class NftablesSync(ICommandRunner commands, string table)
{
    private NftTable? _held;

    public int HeldChains => _held?.Chains ?? 0;

    /// <summary>Returns the number of chains that had to be written or removed.</summary>
    /// <exception cref="CommandException">The kernel refused; the next call replaces the table.</exception>
    public async Task<int> ApplyAsync(NftTable wanted, CancellationToken cancellationToken)
    {
        var change = wanted.ChangeFrom(_held);
        _held = null;
        foreach (var script in new[] { change.Update, change.Cleanup }.Where(s => s.Length > 0))
            await commands.RequireAsync("nft", ["-f", "-"], script, cancellationToken);
        _held = wanted;
        return change.ChangedChains;
    }

    /// <summary>Forgets what was written if somebody else has emptied or removed the table, and says whether that was so.</summary>
    public async Task<bool> LostRulesAsync(CancellationToken cancellationToken)
    {
        if (_held is null) return false;
        var listed = await commands.RunAsync("nft", ["--json", $"list chain {table} {_held.LastHook}"], null, cancellationToken);
        if (listed.Output.Contains("\"rule\"", StringComparison.Ordinal)) return false;
        _held = null;
        return true;
    }

    /// <summary>Removes the table. Where <c>nft</c> is not installed, there is none.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        _held = null;
        try
        {
            await commands.RunAsync("nft", ["-f", "-"], NftTable.Removal(table), cancellationToken);
        }
        catch (CommandException)
        {
            // It is not installed.
        }
    }
}
