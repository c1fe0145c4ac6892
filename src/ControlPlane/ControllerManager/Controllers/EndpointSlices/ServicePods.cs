using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>How pods serve a Service. EndpointSlices and Endpoints share these rules.</summary>
public static class ServicePods
{
    public const string HeadlessLabel = "service.kubernetes.io/headless";

    /// <summary>The address at which a pod serves the primary family of a Service. Null if it has ended, or has no address that is valid
    /// for endpoints: one invalid address would prevent the other endpoints from being written.</summary>
    public static string? Address(Pod pod, Service service) =>
        !pod.IsTerminal && Family(service).AddressOf(pod) is { } address && EndpointRules.Address(address) is null
            && EndpointRules.Canonical(address) is var canonical && canonical.Contains(':') == address.Contains(':')
            ? canonical
            : null;

    /// <summary>The primary family of a Service.</summary>
    public static IpFamily Family(Service service) => service.Spec?.IpFamilies is ["IPv6", ..] ? IpFamily.V6 : IpFamily.V4;

    public static bool IsHeadless(Service service) => service.Spec?.ClusterIP == "None";

    /// <summary>Whether the Service has a selector. The endpoints of other Services are managed by users.</summary>
    public static bool IsManaged(Service service) => service.Spec is { Selector.Count: > 0, Type: not "ExternalName" };

    /// <summary>Resolves the target ports of a Service for a pod. Skips named ports that the pod does not define.</summary>
    public static IEnumerable<(ServicePort Port, int Number)> TargetPorts(Pod pod, Service service)
    {
        ILookup<(string?, string), ContainerPort>? named = null;
        foreach (var port in service.Spec?.Ports ?? [])
        {
            if (port.TargetPort?.Text is not { } name)
            {
                yield return (port, port.TargetPort is { Int: not 0 } target ? target.Int : port.Port);
                continue;
            }
            named ??= (pod.Spec?.LongRunningContainers() ?? []).SelectMany(c => c.Ports ?? []).ToLookup(p => (p.Name, p.Protocol ?? "TCP"));
            if (named[(name, port.Protocol ?? "TCP")].FirstOrDefault() is { } found) yield return (port, found.ContainerPortValue);
        }
    }

    public static ObjectReference Reference(Pod pod) => new() { Kind = "Pod", Namespace = pod.Namespace, Name = pod.Name, Uid = pod.Uid };

    /// <summary>The host name of the pod in the DNS domain of the Service, or null.</summary>
    public static string? Hostname(Pod pod, Service service) =>
        pod.Spec is { Hostname: { Length: > 0 } hostname } spec && spec.Subdomain == service.Name ? hostname : null;

    /// <summary>Whether the endpoints of the two states of a pod could differ. As in Kubernetes, each change of a terminating pod
    /// counts.</summary>
    public static bool Differ(Pod old, Pod now) =>
        old.IsTerminal != now.IsTerminal || old.IsReady != now.IsReady || now.IsBeingDeleted
        || IpFamily.All.Any(f => f.AddressOf(old) != f.AddressOf(now)) || old.Spec?.NodeName != now.Spec?.NodeName
        || !SameLabels(old.Labels, now.Labels);

    private static bool SameLabels(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
        a.Count == b.Count && a.All(p => b.TryGetValue(p.Key, out var value) && value == p.Value);
}
