using System.Text;

namespace MiniKube.Node.Proxy.Nftables;

/// <summary>What a table of nftables should hold, and the input of <c>nft</c> that leads there from another state. Pure.</summary>
/// <param name="name">With its family: <c>ip kube-proxy</c>.</param>
public sealed class NftTable(string name)
{
    // All keys are as commands name them: "chain ip kube-proxy services", and "ip kube-proxy hairpins { … }" for an element.
    private readonly Dictionary<string, string> _declarations = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string[]> _rules = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _elements = new(StringComparer.Ordinal);

    public int Chains => _rules.Count;

    /// <summary>The last chain that was added with <see cref="AddHook"/>. It must have a rule, or the table counts as lost.</summary>
    public string? LastHook { get; private set; }

    /// <summary>Adds a set or a map. A declaration never changes under the same name.</summary>
    public void Declare(string kind, string set, string declaration) => _declarations[$"{kind} {name} {set}"] = $" {{ {declaration}; }}";

    /// <summary>Adds a chain that the kernel calls.</summary>
    public void AddHook(string chain, string hook, params IEnumerable<string> rules)
    {
        AddChain(chain, rules);
        Declare("chain", chain, hook);
        LastHook = chain;
    }

    /// <returns>The verdict that continues with the chain.</returns>
    public string AddChain(string chain, params IEnumerable<string> rules)
    {
        var key = $"chain {name} {chain}";
        (_declarations[key], _rules[key]) = ("", [.. rules.Select(rule => $"add rule {name} {chain} {rule}\n")]);
        return "goto " + chain;
    }

    /// <param name="verdict">Null for an element of a set.</param>
    public void AddElement(string set, string key, string? verdict = null) =>
        _elements[$"{name} {set} {{ {key} }}"] = $"add element {name} {set} {{ {key}{(verdict is null ? "" : " : " + verdict)} }}\n";

    /// <summary>Adds what another table has and this one has not.</summary>
    public void Add(NftTable part)
    {
        foreach (var (key, declaration) in part._declarations) _declarations.TryAdd(key, declaration);
        foreach (var (key, rules) in part._rules) _rules.TryAdd(key, rules);
        foreach (var (key, element) in part._elements) _elements.TryAdd(key, element);
    }

    /// <summary>What the kernel holds after the update from another table to this one, without the cleanup.</summary>
    public NftTable WithLeftoversOf(NftTable before)
    {
        var table = new NftTable(name) { LastHook = LastHook };
        table.Add(this);
        foreach (var (key, declaration) in before._declarations) table._declarations.TryAdd(key, declaration);
        foreach (var chain in before._rules.Keys) table._rules.TryAdd(chain, []);
        return table;
    }

    /// <param name="held">Null if it is not known: the table is then replaced as a whole.</param>
    public NftChange ChangeFrom(NftTable? held)
    {
        var text = new StringBuilder(held is null ? $"{Removal(name)}add table {name}\n" : "");
        held ??= new NftTable(name);
        foreach (var key in Differing(_declarations, held._declarations)) text.Append($"add {key}{_declarations[key]}\n");
        var changed = _rules.Keys.Where(c => !held._rules.TryGetValue(c, out var rules) || !rules.SequenceEqual(_rules[c])).ToList();
        var stale = Differing(held._declarations, _declarations).OrderByDescending(held._rules.ContainsKey).ToList(); // chains first
        foreach (var chain in changed.Concat(stale).Where(held._rules.ContainsKey)) text.Append($"flush {chain}\n");
        text.AppendJoin("", changed.SelectMany(chain => _rules[chain]));
        foreach (var key in Differing(held._elements, _elements)) text.Append($"delete element {key}\n");
        foreach (var key in Differing(_elements, held._elements)) text.Append(_elements[key]);
        return new NftChange(text.ToString(), string.Concat(stale.Select(key => $"delete {key}\n")),
            changed.Count + stale.Count(held._rules.ContainsKey));
    }

    /// <summary>One transaction that undoes the edits of other programs. Sets with a timeout are filled at run time, and stay as they are.
    /// </summary>
    internal string Rewrite()
    {
        var text = new StringBuilder();
        foreach (var (key, declaration) in _declarations)
        {
            text.Append($"add {key}{declaration}\n");
            var isFilledAtRunTime = declaration.Contains("timeout", StringComparison.Ordinal);
            if (key.Split(' ')[0] is "chain" or "map" or "set" && !isFilledAtRunTime)
            {
                text.Append($"flush {key}\n");
            }
        }

        return text.AppendJoin("", _rules.Values.SelectMany(rules => rules)).AppendJoin("", _elements.Values).ToString();
    }

    private static IEnumerable<string> Differing(Dictionary<string, string> these, Dictionary<string, string> others) =>
        these.Keys.Where(key => others.GetValueOrDefault(key) != these[key]);

    /// <summary>Removes a table, whether it exists or not.</summary>
    public static string Removal(string table) => $"add table {table}\ndelete table {table}\n";
}

/// <param name="Update">One transaction, after which the rules are as wanted. Empty if they are already.</param>
/// <param name="Cleanup">A second one, which removes what nothing refers to any more. Kernels before 6.2 refuse this in the first.</param>
public sealed record NftChange(string Update, string Cleanup, int ChangedChains);
