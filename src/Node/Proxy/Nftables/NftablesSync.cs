using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Nftables;

/// <summary>Makes a table of nftables hold what is wanted. The first write replaces it in one transaction, and later ones change only what
/// differs. Writes must not overlap.</summary>
/// <param name="table">With its family: <c>ip kube-proxy</c>.</param>
public sealed class NftablesSync(ICommandRunner commands, string table) : IKernelRules
{
    /// <summary>Edits of single chains and maps cannot be detected cheaply. Like kube-proxy, the proxy therefore rewrites all of them now
    /// and then: with the default period, every half hour.</summary>
    internal const int ChecksPerRewrite = 60;

    private volatile NftTable? _held;
    private bool _hasLeftovers;
    private int _checks;
    private volatile bool _isRewriteDue;

    /// <summary>The kernel's generations at the last listing and after the last rewrite.</summary>
    private uint? _listed, _rewritten;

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

    public async Task<bool> LooksIntactAsync(CancellationToken cancellationToken)
    {
        if (_held is not { } held) return true;

        var generation = commands.NftablesGeneration;
        if (++_checks % ChecksPerRewrite == 0 && (generation is null || generation != _rewritten)) _isRewriteDue = true;
        if (_isRewriteDue) return false;
        if (generation is not null && generation == _listed) return true;

        var isIntact = await HasHookAsync(held, cancellationToken);
        if (isIntact) _listed = generation;
        return isIntact;
    }

    public async Task<bool> ConfirmLossAsync(CancellationToken cancellationToken)
    {
        if (_held is null) return false;
        var isLost = !await HasHookAsync(_held, cancellationToken);
        if (!isLost && _isRewriteDue)
        {
            var rewritten = await commands.RunAsync("nft", ["-f", "-"], _held.Rewrite(), cancellationToken);
            isLost = rewritten.ExitCode != 0;
            _rewritten = commands.NftablesGeneration;
        }

        _isRewriteDue = false;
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

    /// <summary>False if somebody else has emptied or removed the table.</summary>
    private async Task<bool> HasHookAsync(NftTable held, CancellationToken cancellationToken)
    {
        var listed = await commands.RunAsync("nft", ["--json", $"list chain {table} {held.LastHook}"], null, cancellationToken);
        return listed.Output.Contains("\"rule\"", StringComparison.Ordinal);
    }
}
