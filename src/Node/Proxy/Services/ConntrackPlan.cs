using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Node.Proxy.Services;

/// <summary>UDP has no connection to close: flows the kernel remembers keep going to endpoints that are gone, to the former owner of an
/// address, or to nowhere. This names the entries to forget between two states, as arguments of <c>conntrack</c>. Pure.
/// <para>A flow that is forgotten for nothing only goes to another endpoint. So flows are named by addresses, of which a Service has few,
/// and not by ports, of which it can have thousands: each name takes a run of the program.</para>
/// </summary>
public static class ConntrackPlan
{
    /// <summary>The option for the flows to a node port, which have no address in common.</summary>
    public const string NodePort = "--orig-port-dst";

    public static IReadOnlyList<IReadOnlyList<string>> Between(IReadOnlyList<ServicePortState> before,
        IReadOnlyList<ServicePortState> after, IpFamily? family = null)
    {
        var next = after.Where(p => p.Protocol == "udp").ToDictionary(p => p.Name);
        var previous = before.Where(p => p.Protocol == "udp").ToDictionary(p => p.Name);
        var deletions = new List<string>();
        foreach (var (name, old) in previous)
        {
            var kept = Serving(next.GetValueOrDefault(name)).Select(e => e.Address).ToHashSet();
            // conntrack 1.4.7 ignores an IPv6 address after --dst-nat, and deletes all translated flows.
            deletions.AddRange(Serving(old).Where(e => !kept.Contains(e.Address)).Select(e => $"--dst-nat --reply-src {e.Ip}"));
        }

        foreach (var (name, now) in next.Where(p => Serving(p.Value).Any()))
        {
            var old = previous.GetValueOrDefault(name);
            var had = Serving(old).Any() ? old!.Entrances : [];
            deletions.AddRange(now.Entrances.Except(had).Concat(had.Except(now.Entrances)).Where(e => e.Protocol == "udp")
                .Select(e => e.Address.Length == 0 ? $"{NodePort} {e.Port}" : $"--orig-dst {e.Address}"));
        }

        string[] command = family == IpFamily.V6 ? ["-D", "-f", "ipv6", "-p", "udp"] : ["-D", "-p", "udp"];
        return [.. deletions.Distinct().Select(d => (string[])[.. command, .. d.Split(' ')])];
    }

    /// <summary>The endpoints that keep their flows, even if new flows go to others.</summary>
    private static IEnumerable<EndpointInfo> Serving(ServicePortState? port) =>
        port?.Endpoints.Where(e => e.Ready || e.IsServingTerminating) ?? [];
}
