using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>The rules for the names of one zone. They apply in CoreDNS's order: rewrite, template, hosts, the cluster, forward.</summary>
/// <param name="Zone">As metrics name it.</param>
internal sealed record ServerBlock(string Zone, RewriteRule[] Rewrites, TemplateRule[] Templates, HostsRule[] Hosts, ForwardRule[] Forwards,
    CacheRule Cache, LogRule[] Logs)
{
    /// <param name="zone">Empty for the main block.</param>
    /// <param name="files">The data of the ConfigMap.</param>
    public static ServerBlock Parse(string zone, List<Directive> lines, IReadOnlyDictionary<string, string> files)
    {
        if (lines.Find(line => !IsSupported(line)) is { } unknown)
            throw unknown.Unsupported("hosts, rewrite, forward, template, cache or log, or without a block: errors, loop, loadbalance");
        var named = lines.ToLookup(line => line.Name);
        var cache = named["cache"].Select(CacheDirective.Parse).ToList()
            .LastOrDefault(zone.Length == 0 ? CacheRule.Default : CacheRule.Off);
        var forwards = named["forward"].Select(ForwardRule.Parse)
            .Concat(zone.Length == 0 ? [ForwardRule.ToNode] : []).OrderByDescending(rule => rule.Zone.Length);
        return new(zone + ".", [.. named["rewrite"].Select(RewriteRule.Parse)], [.. named["template"].Select(TemplateRule.Parse)],
            [.. named["hosts"].Select(line => HostsRule.Parse(line, files))], [.. forwards], cache,
            [.. named["log"].Select(LogRule.Parse)]);
    }

    /// <returns>The name is null if the rules produce an invalid one.</returns>
    public (string? Name, RecordType Type) Rewrite(string name, RecordType type)
    {
        string? rewritten = null;
        foreach (var rule in Rewrites)
        {
            if (rule.Types is { } types)
            {
                if (types.From != type) continue;
                type = types.To;
            }
            else
            {
                if (rule.Apply(rewritten ?? name + ".") is not { } changed) continue;
                rewritten = changed;
            }

            if (!rule.Continues) break;
        }

        return (rewritten is null ? name : WireName.Normalize(rewritten), type);
    }

    /// <summary>Whether this is the block of a zone within a domain, so that it answers in place of that domain's records.</summary>
    public bool IsWithin(string dottedDomain) => Zones.Contains(dottedDomain, Zone);

    /// <returns>Null unless the block itself has the answer.</returns>
    public (Answer Answer, string Plugin)? Find(string name, RecordType type)
    {
        foreach (var rule in Templates)
        {
            if (rule.Find(name, type) is { } answer) return (answer, "template");
        }

        foreach (var rule in Hosts)
        {
            if (rule.Find(name, type) is { } answer) return (answer, "hosts");
        }

        return null;
    }

    /// <summary>Includes the lines that ask for what the server always does.</summary>
    private static bool IsSupported(Directive line) => line.Name is "hosts" or "rewrite" or "forward" or "template" or "cache" or "log"
        || (line.Block.Count == 0 && line.Words is ["errors" or "loop" or "reload" or "loadbalance"]
            or ["reload", _] or ["loadbalance", "round_robin"] or ["prometheus", ":9153"]);
}
