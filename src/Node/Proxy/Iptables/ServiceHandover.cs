using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Iptables;

/// <summary>Leaves Services to another proxy. kube-proxy's chains have the same names as ours, so the canary shows whose they are:
/// ours while it has exactly one rule.</summary>
internal static class ServiceHandover
{
    /// <summary>Whether a chain is still ours after the handover.</summary>
    public static bool Keeps(string chain) =>
        RuleSet.Owns(chain) && (chain.StartsWith("MK-", StringComparison.Ordinal) || chain is RuleSet.Canary or "KUBE-FIREWALL");

    public static void Mark(RuleSet rules)
    {
        foreach (var table in (TableRules[])[rules.Filter, rules.Nat])
            table.Add(RuleSet.Canary, new Rule { Comment = "another proxy serves Services", Target = "RETURN" });
    }

    /// <summary>Removes the chains of Services from a table that is not marked yet.</summary>
    /// <returns>Whether our proxy has served Services until now.</returns>
    public static async Task<bool> RemoveAsync(IIptables iptables, string table, CancellationToken cancellationToken)
    {
        var saved = SavedTable.Parse(await iptables.SaveAsync(table, cancellationToken));
        if (saved.Owned.GetValueOrDefault(RuleSet.Canary) is not [_]) return false;
        try
        {
            await new IptablesSync(iptables, [table], chain => RuleSet.Owns(chain) && !Keeps(chain)).RemoveAllAsync(cancellationToken);
        }
        catch (CommandException)
        {
            // The other proxy already refers to one of them, so they can only be emptied.
            var chains = saved.Owned.Keys.Where(chain => !Keeps(chain)).Select(chain => $":{chain} - [0:0]\n");
            await iptables.RestoreAsync($"*{table}\n{string.Concat(chains)}COMMIT\n", cancellationToken);
        }
        return true;
    }
}
