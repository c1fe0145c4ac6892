using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>One path of a canary Ingress, or its default backend.</summary>
internal sealed record CanaryPath(Ingress Ingress, CanaryRules Rules, IngressBackend? Backend);

/// <summary>The paths of all canaries. Each waits for an equal path of a main Ingress. Of two canaries for a path, the older one wins.
/// </summary>
internal sealed class CanaryPaths
{
    private readonly List<((string Host, string? Path) Key, CanaryPath Canary)> _all = [];
    private readonly Dictionary<(string Host, string? Path), CanaryPath> _oldest = [];
    private readonly HashSet<CanaryPath> _taken = new(ReferenceEqualityComparer.Instance);

    /// <summary>Says which paths get no requests, once all main Ingresses have been served.</summary>
    public IEnumerable<(IKubeObject About, Problem Problem)> Unused =>
        from entry in _all
        where !_taken.Contains(entry.Canary)
        let what = entry.Key.Path is null ? "the default backend" : entry.Key.Host + entry.Key.Path
        select ((IKubeObject)entry.Canary.Ingress,
            new Problem("CanaryUnused", $"{what} gets no requests: no main Ingress serves it, or it already has an older canary"));

    public void Add(Ingress ingress, CanaryRules rules)
    {
        foreach (var rule in ingress.Spec?.Rules ?? [])
        {
            foreach (var path in rule.Http?.Paths ?? []) Add((rule.Host ?? "", path.Path ?? ""), new(ingress, rules, path.Backend));
        }

        if (ingress.Spec?.DefaultBackend is { } backend) Add(DefaultKeyOf(ingress), new(ingress, rules, backend));
    }

    public CanaryPath? Take(string host, string path) => Take((host, path));

    public CanaryPath? TakeDefaultOf(Ingress main) => Take(DefaultKeyOf(main));

    /// <summary>A default backend belongs to its namespace and its hosts, so that a canary takes no requests from other teams.</summary>
    private static (string Host, string? Path) DefaultKeyOf(Ingress ingress)
    {
        var hosts = (ingress.Spec?.Rules ?? []).Select(rule => rule.Host).Distinct().Order(StringComparer.Ordinal);
        return ($"{ingress.Namespace} {string.Join(' ', hosts)}", null);
    }

    private CanaryPath? Take((string Host, string? Path) key)
    {
        if (_oldest.TryGetValue(key, out var canary)) _taken.Add(canary);
        return canary;
    }

    private void Add((string Host, string? Path) key, CanaryPath canary)
    {
        _all.Add((key, canary));
        _oldest.TryAdd(key, canary);
    }
}
