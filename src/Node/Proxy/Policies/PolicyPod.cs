using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>What the proxy keeps of a pod. There is one for every pod of the cluster, since each may be the peer of a policy.</summary>
public sealed class PolicyPod : IKubeObject
{
    private readonly (string? V4, string? V6) _addresses;
    private ILookup<(string Name, string Protocol), int>? _numbers;

    private PolicyPod(Pod pod)
    {
        Metadata = pod.Identity with { Labels = pod.Metadata?.Labels };
        NodeName = pod.Spec?.NodeName;
        if (pod.Spec?.HostNetwork != true && !pod.IsTerminal) _addresses = (IpFamily.V4.AddressOf(pod), IpFamily.V6.AddressOf(pod));
        Ports = [.. (pod.Spec?.LongRunningContainers() ?? []).SelectMany(c => c.Ports ?? [])
            .Where(p => !string.IsNullOrEmpty(p.Name))
            .Select(p => new NamedPort(p.Name!, Protocol(p.Protocol), p.ContainerPortValue))];
    }

    private PolicyPod(PolicyPod pod, (string? V4, string? V6) addresses) =>
        (Metadata, NodeName, Ports, _addresses) = (pod.Metadata, pod.NodeName, pod.Ports, addresses);

    public string ApiVersion => "v1";

    public string Kind => "Pod";

    public ObjectMeta Metadata { get; }

    public string? NodeName { get; }

    /// <summary>The first address. Null if the pod has none yet, has ended, or uses the addresses of its node: then no policy is about
    /// it.</summary>
    public string? Ip => _addresses.V4 ?? _addresses.V6;

    public IReadOnlyList<NamedPort> Ports { get; }

    public IEnumerable<int> NumbersOf(string name, string protocol) => Ports.Count == 0 ? []
        : (_numbers ??= Ports.Distinct().ToLookup(p => (p.Name, p.Protocol), p => p.Number))[(name, protocol)];

    public static PolicyPod Of(Pod pod) => new(pod);

    /// <summary>The same pod with other addresses than the API server knows.</summary>
    public PolicyPod At(IReadOnlyList<string> ips) => new(this, (IpFamily.V4.First(ips), IpFamily.V6.First(ips))) { IsConfirmed = true };

    /// <summary>Whether the addresses come from the container runtime of this node.</summary>
    public bool IsConfirmed { get; private init; }

    /// <summary>The pod as the rules of a family see it; null if it has no address there.</summary>
    public PolicyPod? In(IpFamily family) => family == IpFamily.V4
        ? _addresses.V4 is null ? null : this
        : _addresses.V6 is null ? null : new(this, (null, _addresses.V6)) { IsConfirmed = IsConfirmed };

    /// <summary>The name of a protocol in rules. TCP is the default.</summary>
    public static string Protocol(string? protocol) => (protocol ?? "TCP").ToLowerInvariant();

    /// <summary>Whether a change from <paramref name="other"/> can change rules.</summary>
    public bool Differs(PolicyPod other) =>
        _addresses != other._addresses
        || (Ip is not null && (NodeName != other.NodeName || !Ports.SequenceEqual(other.Ports) || !SameLabels(this, other)));

    public static bool SameLabels(IKubeObject a, IKubeObject b) =>
        a.Labels.OrderBy(l => l.Key, StringComparer.Ordinal).SequenceEqual(b.Labels.OrderBy(l => l.Key, StringComparer.Ordinal));
}

/// <param name="Protocol">In lower case.</param>
public sealed record NamedPort(string Name, string Protocol, int Number);
