using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Nftables;

/// <summary>Makes a table of nftables hold what is wanted. The first write replaces it in one transaction, and later ones change only what
/// differs. Not for concurrent use.</summary>
/// <param name="table">With its family: <c>ip kube-proxy</c>.</param>
public sealed class NftablesSync(ICommandRunner commands, string table)
{
    /// <summary>Edits of single chains and maps cannot be detected cheaply. Like kube-proxy, the proxy therefore rewrites all of them now
    /// and then: with the default period, every half hour.</summary>
    internal const int ChecksPerRewrite = 60;

    private NftTable? _held;
    private bool _hasLeftovers;
    private int _checks;

    public int HeldChains => _held?.Chains ?? 0;

    /// <summary>Returns the number of chains that had to be written or removed. If only unused chains and sets cannot be removed, the next
    /// call tries that once more, because replacing the table empties its sets.</summary>
    /// <exception cref="CommandException">The kernel refused; the next call replaces the table.</exception>
    public async Task<int> ApplyAsync(NftTable wanted, CancellationToken cancellationToken)
    {
        var (before, change) = (_held, wanted.ChangeFrom(_held));
        _held = null;
        if (change.Update.Length > 0) await commands.RequireAsync("nft", ["-f", "-"], change.Update, cancellationToken);
        try
        {
            if (change.Cleanup.Length > 0) await commands.RequireAsync("nft", ["-f", "-"], change.Cleanup, cancellationToken);
            (_held, _hasLeftovers) = (wanted, false);
        }
        catch (CommandException) when (!_hasLeftovers)
        {
            (_held, _hasLeftovers) = (wanted.WithLeftoversOf(before!), true);
        }
        return change.ChangedChains;
    }

    /// <summary>Forgets what was written if somebody else has emptied or removed the table, and says whether that was so.</summary>
    public async Task<bool> LostRulesAsync(CancellationToken cancellationToken)
    {
        if (_held is null) return false;
        var listed = await commands.RunAsync("nft", ["--json", $"list chain {table} {_held.LastHook}"], null, cancellationToken);
        var isLost = !listed.Output.Contains("\"rule\"", StringComparison.Ordinal);
        if (!isLost && ++_checks % ChecksPerRewrite == 0)
        {
            var rewritten = await commands.RunAsync("nft", ["-f", "-"], _held.Rewrite(), cancellationToken);
            isLost = rewritten.ExitCode != 0;
        }

        _held = isLost ? null : _held;
        return isLost;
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
