using System.Text;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Iptables;

/// <summary>The text for iptables-restore that takes one table from what it holds to what is wanted, touching only the chains
/// that differ. Pure.
/// <para>Large changes are cut into COMMIT blocks (about 200 Services each), because the kernel's transaction cost grows faster
/// than its size. Chains are written leaves first, so a block only refers to chains that exist; what nobody refers to any more is
/// removed in the last one. Only the chains of network policies can be longer than a block: they allow less until they are
/// complete.</para></summary>
public sealed class RestoreScript
{
    /// <summary>A Service port with three endpoints has four to six chains.</summary>
    private const int ChainsPerBlock = 1000;
    private const int RulesPerBlock = 3000;
    private const int DepthOfPolicy = 2;

    private readonly StringBuilder _text = new();

    private RestoreScript()
    {
    }

    /// <summary>How many chains are written or removed.</summary>
    public int ChangedChains { get; private set; }

    /// <summary>Empty where nothing differs.</summary>
    public string Text => _text.ToString();

    public static RestoreScript For(string table, TableRules wanted, IEnumerable<Jump> jumps, SavedTable held)
    {
        var script = new RestoreScript();
        var changed = wanted.Chains.Where(c => !held.Owned.TryGetValue(c.Key, out var rules) || !rules.SequenceEqual(c.Value)).ToList();
        var stale = held.Owned.Keys.Where(c => wanted[c] is null).Order(StringComparer.Ordinal).ToList();
        var missing =
            jumps.Where(j => j.Table == table && !(held.KernelChains.GetValueOrDefault(j.Chain)?.Contains(j.Rule) ?? false)).ToList();
        script.ChangedChains = changed.Count + stale.Count;
        string[] end =
        [
            .. missing.Select(j => j.Append ? $"-A {j.Chain} {j.Rule}" : $"-I {j.Chain} 1 {j.Rule}"),
            .. held.KernelChains.SelectMany(c => c.Value.Where(r => stale.Contains(TargetOf(r))).Select(r => $"-D {c.Key} {r}")),
            .. stale.Select(chain => "-X " + chain),
        ];
        script.Write(table, [.. changed.OrderBy(c => Depth(c.Key)).ThenBy(c => c.Key, StringComparer.Ordinal)], stale, end);
        return script;
    }

    internal static string TargetOf(string rule) => rule[(rule.LastIndexOf(' ') + 1)..];

    /// <param name="end">The commands of the last block that add and remove jumps, and remove chains.</param>
    private void Write(string table, List<KeyValuePair<string, List<string>>> changed, List<string> stale, string[] end)
    {
        var blocks = Divide(changed);
        if (blocks.Count == 0 && end.Length > 0) blocks.Add([]);
        for (var i = 0; i < blocks.Count; i++)
        {
            var last = i == blocks.Count - 1;
            _text.Append('*').Append(table).Append('\n');
            foreach (var part in blocks[i].Where(p => p.IsFirst)) _text.Append(':').Append(part.Chain).Append(" - [0:0]\n");
            // Naming a chain empties it: only then can chains that refer to each other be removed.
            if (last) foreach (var chain in stale) _text.Append(':').Append(chain).Append(" - [0:0]\n");
            foreach (var (chain, rules, _) in blocks[i])
            {
                foreach (var rule in rules) _text.Append("-A ").Append(chain).Append(' ').Append(rule).Append('\n');
            }
            if (last) foreach (var command in end) _text.Append(command).Append('\n');
            _text.Append("COMMIT\n");
        }
    }

    /// <summary>A chain or, if it has too many rules for a block, a part of it.</summary>
    private readonly record struct Part(string Chain, IReadOnlyList<string> Rules, bool IsFirst);

    private static List<List<Part>> Divide(List<KeyValuePair<string, List<string>>> chains)
    {
        List<List<Part>> blocks = [];
        var left = 0;
        foreach (var part in chains.SelectMany(c => Parts(c.Key, c.Value)))
        {
            if (blocks.Count == 0 || part.Rules.Count > left || blocks[^1].Count == ChainsPerBlock)
            {
                blocks.Add([]);
                left = RulesPerBlock;
            }

            blocks[^1].Add(part);
            left -= part.Rules.Count;
        }

        return blocks;
    }

    private static IEnumerable<Part> Parts(string chain, List<string> rules) =>
        rules.Count > RulesPerBlock && chain.StartsWith("MK-NP", StringComparison.Ordinal) && Depth(chain) <= DepthOfPolicy
            ? rules.Chunk(RulesPerBlock).Select((part, i) => new Part(chain, part, i == 0))
            : [new Part(chain, rules, IsFirst: true)];

    private static int Depth(string chain) => chain switch
    {
        "KUBE-MARK-MASQ" => 0,
        _ when chain.Contains("-NET-", StringComparison.Ordinal) => 0,
        _ when chain.Contains("-SET-", StringComparison.Ordinal) => 1,
        _ when chain.Contains("-POL-", StringComparison.Ordinal) => DepthOfPolicy,
        _ when chain.Contains("-POD-", StringComparison.Ordinal) => 3,
        _ when chain.StartsWith("KUBE-SEP-", StringComparison.Ordinal) => 1,
        _ when chain.StartsWith("KUBE-SV", StringComparison.Ordinal) => 2,
        _ when chain.StartsWith("KUBE-EXT-", StringComparison.Ordinal) => 3,
        _ when chain.StartsWith("KUBE-FW-", StringComparison.Ordinal) => 4,
        "KUBE-NODEPORTS" or "MK-NETPOL-INGRESS" or "MK-NETPOL-EGRESS" => 5,
        _ => 6,
    };
}
