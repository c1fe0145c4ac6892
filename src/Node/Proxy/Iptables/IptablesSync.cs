using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Iptables;

/// <summary>Makes the kernel's tables hold a rule set. Remembers what it wrote, so that a later change costs only its own chains;
/// reads the kernel back at the start and whenever that memory may be wrong. Not for concurrent use.</summary>
/// <param name="tables">The tables to write; null for all.</param>
/// <param name="owns">Which chains may be rewritten and removed; null for <see cref="RuleSet.Owns"/>.</param>
public sealed class IptablesSync(IIptables iptables, IReadOnlyList<string>? tables = null, Func<string, bool>? owns = null)
{
    /// <summary>Reading a large table takes seconds, so most checks of one look only at the canary.</summary>
    public const int ChecksPerFullCheck = 10;

    /// <summary>A table with up to this many of our rules is compared in full at every check.</summary>
    private const int MaxRulesOfSmallTable = 5000;

    private readonly IReadOnlyList<string> _tables = tables ?? ["filter", "nat", "mangle", "raw"];
    private readonly Dictionary<string, SavedTable> _held = new(StringComparer.Ordinal);

    /// <summary>For each table, the differences that remained after they were rewritten.</summary>
    private readonly Dictionary<string, Difference> _harmless = new(StringComparer.Ordinal);
    private RuleSet? _applied;
    private int _checks;

    /// <summary>Chains in the tables now, as far as known.</summary>
    public int HeldChains => _held.Values.Sum(t => t.Owned.Count);

    /// <summary>Returns the number of chains that had to be written or removed; 0 where all was right already.</summary>
    /// <exception cref="CommandException">The kernel refused; the next call starts from what it then holds.</exception>
    public async Task<int> ApplyAsync(RuleSet wanted, CancellationToken cancellationToken)
    {
        var changed = 0;
        _applied = null;
        foreach (var table in _tables)
        {
            var held = await HeldAsync(table, cancellationToken);
            var script = RestoreScript.For(table, wanted.Table(table), wanted.Jumps, held);
            if (script.Text.Length == 0) continue;
            _held.Remove(table);
            await iptables.RestoreAsync(script.Text, cancellationToken);
            _held[table] = Holding(table, wanted, held);
            changed += script.ChangedChains;
        }
        _applied = wanted;
        return changed;
    }

    /// <summary>Forgets what was written if somebody else has changed our rules, and says whether that was so.</summary>
    public async Task<bool> LostRulesAsync(CancellationToken cancellationToken)
    {
        var isFullCheck = ++_checks % ChecksPerFullCheck == 0;
        foreach (var table in _tables)
        {
            if (!_held.TryGetValue(table, out var held) || !held.Owned.ContainsKey(RuleSet.Canary)) continue;
            var isIntact = _applied is { } applied && (isFullCheck || applied.Table(table).Count <= MaxRulesOfSmallTable)
                ? await MatchesAsync(table, applied, cancellationToken)
                : await iptables.HasRulesAsync(table, RuleSet.Canary, cancellationToken);
            if (isIntact) continue;
            _held.Clear();
            return true;
        }
        return false;
    }

    /// <summary>Removes every chain and jump of ours, and nothing else.</summary>
    public async Task RemoveAllAsync(CancellationToken cancellationToken)
    {
        _held.Clear();
        await ApplyAsync(RuleSet.Empty, cancellationToken);
    }

    /// <summary>iptables-save may print a rule differently from how it was written. Differing rules are therefore rewritten,
    /// and count as changed only if that changes the output.</summary>
    private async Task<bool> MatchesAsync(string table, RuleSet wanted, CancellationToken cancellationToken)
    {
        var found = await CompareAsync(table, wanted, cancellationToken);
        if (found.Script.Length == 0 || found == _harmless.GetValueOrDefault(table)) return true;
        try
        {
            await iptables.RestoreAsync(found.Script, cancellationToken);
            return found == (_harmless[table] = await CompareAsync(table, wanted, cancellationToken));
        }
        catch (CommandException)
        {
            return false; // the next write tries again and reports the error
        }
    }

    private async Task<Difference> CompareAsync(string table, RuleSet wanted, CancellationToken cancellationToken)
    {
        var saved = SavedTable.Parse(await iptables.SaveAsync(table, cancellationToken), owns);
        var rules = wanted.Table(table);
        return new Difference(RestoreScript.For(table, rules, wanted.Jumps, saved).Text, saved.PrintExcept(rules));
    }

    private async Task<SavedTable> HeldAsync(string table, CancellationToken cancellationToken)
    {
        if (!_held.TryGetValue(table, out var held))
            _held[table] = held = SavedTable.Parse(await iptables.SaveAsync(table, cancellationToken), owns);
        return held;
    }

    private static SavedTable Holding(string table, RuleSet wanted, SavedTable before)
    {
        var now = new SavedTable();
        foreach (var (chain, rules) in wanted.Table(table).Chains) now.Owned[chain] = rules;
        foreach (var (chain, rules) in before.KernelChains)
            now.KernelChains[chain] = [.. rules.Where(r => now.Owned.ContainsKey(RestoreScript.TargetOf(r)))];
        foreach (var jump in wanted.Jumps.Where(j => j.Table == table))
        {
            if (!now.KernelChains.TryGetValue(jump.Chain, out var rules))
                now.KernelChains[jump.Chain] = rules = new HashSet<string>(StringComparer.Ordinal);
            rules.Add(jump.Rule);
        }
        return now;
    }

    /// <param name="Script">What has to be written.</param>
    /// <param name="Printed">What the kernel has instead.</param>
    private sealed record Difference(string Script, string Printed);
}
