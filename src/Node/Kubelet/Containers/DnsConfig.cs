namespace MiniKube.Node.Kubelet.Containers;

/// <summary>A resolver configuration as in resolv.conf.</summary>
public sealed record ResolverConfig(IReadOnlyList<string> Servers, IReadOnlyList<string> Searches, IReadOnlyList<string> Options)
{
    public static ResolverConfig Empty { get; } = new([], [], []);

    public static ResolverConfig Parse(string resolvConf)
    {
        List<string> servers = [], options = [];
        IReadOnlyList<string> searches = [];
        foreach (var line in resolvConf.Split('\n'))
        {
            var words = line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length == 0 || words[0].StartsWith('#') || words[0].StartsWith(';')) continue;
            switch (words[0])
            {
                case "nameserver": servers.AddRange(words.Skip(1).Take(1)); break;
                // systemd-resolved writes "search ." for an empty list, which older versions of musl cannot handle.
                case "search": searches = [.. words.Skip(1).Select(w => w.TrimEnd('.')).Where(w => w.Length > 0).Distinct()]; break;
                case "options": options.AddRange(words[1..]); break;
            }
        }
        return new ResolverConfig(servers, searches, [.. options.GroupBy(o => o.Split(':')[0]).Select(same => same.Last())]);
    }
}

/// <summary>What a pod's resolver is, from its DNS policy, the cluster's DNS and the node's own configuration.</summary>
public static class DnsConfig
{
    /// <summary>The kernel resolver takes no more name servers than this.</summary>
    public const int MaxServers = 3;

    private const int MaxSearches = 32, MaxDomainLength = 253, MaxSearchLineLength = 2048;

    public static ResolverConfig For(Pod pod, IReadOnlyList<string> clusterDns, string clusterDomain, ResolverConfig node) =>
        Limit(Unlimited(pod, clusterDns, clusterDomain, node));

    /// <summary>The events for a pod whose resolver is not the one that it asks for.</summary>
    internal static IEnumerable<(string Reason, string Message)> Warnings(Pod pod, SandboxDefaults defaults)
    {
        if (PolicyOf(pod) is not ("None" or "Default") && defaults.ClusterDns.Count == 0)
            yield return ("MissingClusterDNS", $"pod: \"{pod.Name}_{pod.Namespace}({pod.Uid})\". kubelet does not have ClusterDNS IP "
                + "configured and cannot create Pod using \"ClusterFirst\" policy. Falling back to \"Default\" policy.");
        var wanted = Unlimited(pod, defaults.ClusterDns, defaults.ClusterDomain, defaults.NodeResolver);
        var applied = Limit(wanted);
        if (applied.Servers.Count < wanted.Servers.Count)
            yield return ("DNSConfigForming", "Nameserver limits were exceeded, some nameservers have been omitted, "
                + $"the applied nameserver line is: {string.Join(' ', applied.Servers)}");
        if (applied.Searches.Count < wanted.Searches.Count)
            yield return ("DNSConfigForming", "Search Line limits were exceeded, some search paths have been omitted, "
                + $"the applied search line is: {string.Join(' ', applied.Searches)}");
    }

    private static string PolicyOf(Pod pod)
    {
        var policy = pod.Spec?.DnsPolicy is { Length: > 0 } p ? p : "ClusterFirst";
        return policy == "ClusterFirst" && pod.Spec?.HostNetwork == true ? "Default" : policy;
    }

    private static ResolverConfig Unlimited(Pod pod, IReadOnlyList<string> clusterDns, string clusterDomain, ResolverConfig node)
    {
        var config = PolicyOf(pod) switch
        {
            "None" => ResolverConfig.Empty,
            "Default" => node,
            _ => clusterDns.Count == 0 ? node : ClusterFirst(pod.Namespace, clusterDns, clusterDomain, node),
        };
        return Merge(config, pod.Spec?.DnsConfig);
    }

    private static ResolverConfig ClusterFirst(string ns, IReadOnlyList<string> clusterDns, string domain, ResolverConfig node)
    {
        string[] searches = domain.Length > 0 ? [$"{ns}.svc.{domain}", $"svc.{domain}", domain] : [];
        return new ResolverConfig([.. clusterDns], [.. searches.Concat(node.Searches).Distinct()], ["ndots:5"]);
    }

    private static ResolverConfig Merge(ResolverConfig config, PodDNSConfig? extra)
    {
        if (extra is null) return config;
        var options = config.Options.ToList();
        foreach (var option in extra.Options ?? [])
        {
            options.RemoveAll(o => o == option.Name || o.StartsWith(option.Name + ":", StringComparison.Ordinal));
            options.Add(string.IsNullOrEmpty(option.Value) ? option.Name ?? "" : $"{option.Name}:{option.Value}");
        }
        return new ResolverConfig(
            [.. config.Servers.Concat(extra.Nameservers ?? []).Distinct()], [.. config.Searches.Concat(extra.Searches ?? []).Distinct()],
            options);
    }

    private static ResolverConfig Limit(ResolverConfig config)
    {
        var length = -1;
        var searches = config.Searches.Take(MaxSearches).Where(domain => domain.Length <= MaxDomainLength)
            .TakeWhile(domain => (length += domain.Length + 1) <= MaxSearchLineLength);
        return config with { Servers = [.. config.Servers.Take(MaxServers)], Searches = [.. searches] };
    }
}
