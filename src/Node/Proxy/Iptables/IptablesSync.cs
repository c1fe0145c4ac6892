using System.Collections.Concurrent;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Iptables;

/// <summary>Makes the kernel's tables hold a rule set. Remembers what it wrote, so that a later change costs only its own chains;
/// reads the kernel back at the start and whenever that memory may be wrong. Writes must not overlap.</summary>
/// <param name="tables">The tables to write; null for all.</param>
/// <param name="owns">Which chains may be rewritten and removed; null for <see cref="RuleSet.Owns"/>.</param>
public sealed class IptablesSync(IIptables iptables, IReadOnlyList<string>? tables = null, Func<string, bool>? owns = null)
    : IKernelRules
{
    /// <summary>Reading a large table takes seconds, so most checks of one look only at the canary.</summary>
    public const int ChecksPerFullCheck = 10;

    /// <summary>A table with up to this many of our rules is compared in full at every check.</summary>
    private const int MaxRulesOfSmallTable = 5000;

    private readonly IReadOnlyList<string> _tables = tables ?? ["filter", "nat", "mangle", "raw"];
    private readonly Dictionary<string, SavedTable> _held = new(StringComparer.Ordinal);

    /// <summary>For each table, the differences that remained after they were rewritten.</summary>
    private readonly ConcurrentDictionary<string, Difference> _harmless = new(StringComparer.Ordinal);
    private RuleSet? _applied;

    /// <summary>That of the last write that succeeded.</summary>
    private volatile RuleSet? _completed;

    /// <summary>That of the latest write, which may still be under way.</summary>
    private volatile RuleSet? _latest;

    /// <summary>The kernel's generation at the last full check that found no difference.</summary>
    private uint? _verified;

    /// <summary>The same for the last check of any kind.</summary>
    private uint? _seen;
    private int _checks;

    /// <summary>Chains in the tables now, as far as known.</summary>
    public int HeldChains => _held.Values.Sum(t => t.Owned.Count);

    /// <summary>Returns the number of chains that had to be written or removed; 0 where all was right already.</summary>
    /// <exception cref="CommandException">The kernel refused; the next call starts from what it then holds.</exception>
    public async Task<int> ApplyAsync(RuleSet wanted, CancellationToken cancellationToken)
    {
        var changed = 0;
        _applied = null;
        _latest = wanted;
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
        _applied = _completed = wanted;
        return changed;
    }

    public async Task<bool> LooksIntactAsync(CancellationToken cancellationToken)
    {
        var generation = iptables.Generation;
        if (_latest is not { } wanted || (generation is not null && generation == _verified)) return true;

        var isFullCheck = ++_checks % ChecksPerFullCheck == 0;
        if (!isFullCheck && generation is not null && generation == _seen) return true;

        var isVerified = true;
        foreach (var table in _tables.Where(table => wanted.Table(table)[RuleSet.Canary] is not null))
        {
            var isCompared = isFullCheck || wanted.Table(table).Count <= MaxRulesOfSmallTable;
            isVerified &= isCompared;
            var isIntact = isCompared
                ? await LooksEqualAsync(table, wanted, cancellationToken)
                : await iptables.HasRulesAsync(table, RuleSet.Canary, cancellationToken);
            if (!isIntact) return false;
        }

        _seen = generation;
        if (isVerified) _verified = generation;
        return true;
    }

    public async Task<bool> ConfirmLossAsync(CancellationToken cancellationToken)
    {
        foreach (var table in _tables)
        {
            if (!_held.TryGetValue(table, out var held) || !held.Owned.ContainsKey(RuleSet.Canary)) continue;
            var isIntact = await iptables.HasRulesAsync(table, RuleSet.Canary, cancellationToken)
                && (_applied is not { } applied || await MatchesAsync(table, applied, cancellationToken));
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

    /// <summary>A chain that a write has changed during the reading may have either content, so it counts as equal.</summary>
    private async Task<bool> LooksEqualAsync(string table, RuleSet wanted, CancellationToken cancellationToken)
    {
        var before = _completed ?? wanted;
        var saved = SavedTable.Parse(await iptables.SaveAsync(table, cancellationToken), owns);
        var now = _latest!;
        if (before != now) saved.AssumeWritten(before.Table(table), now.Table(table));
        var found = Compare(table, now, saved);
        return found.Script.Length == 0 || found == _harmless.GetValueOrDefault(table);
    }

    private async Task<Difference> CompareAsync(string table, RuleSet wanted, CancellationToken cancellationToken) =>
        Compare(table, wanted, SavedTable.Parse(await iptables.SaveAsync(table, cancellationToken), owns));

    private static Difference Compare(string table, RuleSet wanted, SavedTable saved)
    {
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
