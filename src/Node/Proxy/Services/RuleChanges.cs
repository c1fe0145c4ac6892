using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Node.Proxy.Services;

/// <summary>Describes for a trace where the kernel sends connections after a write.</summary>
internal static class RuleChanges
{
    /// <summary>One line for each port of a Service whose addresses or ready endpoints have changed, or that is new or gone.</summary>
    public static IEnumerable<string> Between(IReadOnlyList<ServicePortState> before, IReadOnlyList<ServicePortState> after, bool nftables)
    {
        var old = before.ToLookup(port => port.Name);
        foreach (var port in after.Where(now => !old[now.Name].Any(was => LooksSame(was, now))))
        {
            var targets = string.Join(", ", Ready(port));
            var entrances = port.Entrances
                .Select(e => e.Address.Length == 0 ? $"node port {e.Port}" : IpFamily.WithPort(e.Address, e.Port));
            yield return $"{port.Name} at {string.Join(", ", entrances)} " + (targets.Length == 0
                ? "has no ready endpoints at this moment"
                : $"→ {(nftables ? "" : port.Name.ClusterChain + " → ")}DNAT to {targets}");
        }

        foreach (var port in before.ExceptBy(after.Select(p => p.Name), p => p.Name)) yield return $"{port.Name} is removed";
    }

    private static bool LooksSame(ServicePortState a, ServicePortState b) =>
        ReferenceEquals(a, b) || (Ready(a).SequenceEqual(Ready(b)) && a.Entrances.SequenceEqual(b.Entrances));

    private static IEnumerable<string> Ready(ServicePortState port) => port.Endpoints.Where(e => e.Ready).Select(e => e.Address);
}
