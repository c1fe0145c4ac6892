using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>The rules for the names of one zone. They apply in CoreDNS's order: rewrite, template, hosts, the cluster, forward.</summary>
/// <param name="Zone">As metrics name it.</param>
/// <param name="MaxAge">How long forwarded responses may be cached.</param>
internal sealed record ServerBlock(string Zone, RewriteRule[] Rewrites, TemplateRule[] Templates, HostsRule[] Hosts, ForwardRule[] Forwards,
    TimeSpan MaxAge, bool LogsQueries)
{
    /// <param name="zone">Empty for the main block.</param>
    /// <param name="files">The data of the ConfigMap.</param>
    public static ServerBlock Parse(string zone, List<Directive> lines, IReadOnlyDictionary<string, string> files)
    {
        if (lines.Find(line => !IsSupported(line)) is { } unknown)
            throw unknown.Unsupported("hosts, rewrite, forward or template, or without a block: cache [SECONDS], log, errors");
        var named = lines.ToLookup(line => line.Name);
        var seconds = named["cache"].Select(line => line.Words is [_, var text] ? line.SecondsOf(text) : ClusterRecords.Ttl)
            .LastOrDefault(zone.Length == 0 ? ClusterRecords.Ttl : 0);
        var forwards = named["forward"].Select(ForwardRule.Parse)
            .Concat(zone.Length == 0 ? [ForwardRule.ToNode] : []).OrderByDescending(rule => rule.Zone.Length);
        return new(zone + ".", [.. named["rewrite"].Select(RewriteRule.Parse)], [.. named["template"].Select(TemplateRule.Parse)],
            [.. named["hosts"].Select(line => HostsRule.Parse(line, files))], [.. forwards], TimeSpan.FromSeconds(seconds),
            named.Contains("log"));
    }

    /// <returns>Null if the rules produce an invalid name.</returns>
    public string? Rewrite(string name)
    {
        string? rewritten = null;
        foreach (var rule in Rewrites)
        {
            if (rule.Apply(rewritten ?? name + ".") is not { } changed) continue;
            rewritten = changed;
            if (!rule.Continues) break;
        }

        return rewritten is null ? name : WireName.Normalize(rewritten);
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
    private static bool IsSupported(Directive line) => line.Name is "hosts" or "rewrite" or "forward" or "template"
        || (line.Block.Count == 0 && line.Words is ["cache" or "log" or "errors" or "loop" or "reload" or "loadbalance"]
            or ["cache" or "reload", _] or ["prometheus", ":9153"]);
}
