using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>What is behind a Service, and whether it may refuse connections on purpose.</summary>
internal static class Backends
{
    private static readonly TimeSpan NewService = TimeSpan.FromSeconds(30);

    public static bool HasReadyEndpoint(this ApiFacts api, Service service) => api.EndpointSlices.HaveReadyEndpoint(service);

    public static bool HaveReadyEndpoint(this IEnumerable<EndpointSlice> slices, Service service) => slices
        .Where(s => s.Namespace == service.Namespace && s.Labels.GetValueOrDefault(WellKnownLabels.ServiceName) == service.Name)
        .SelectMany(s => s.Endpoints ?? []).Any(e => e.Conditions?.Ready != false);

    /// <summary>Whether its selector matches no pod, not even one that is starting. A new Service may come before its pods.</summary>
    public static bool LacksPods(this ApiFacts api, Service service, DateTimeOffset now)
    {
        if (service.Spec?.Selector is not { Count: > 0 } labels || service.IsBeingDeleted) return false;
        if (now - service.Metadata?.CreationTimestamp?.Value < NewService || api.HasReadyEndpoint(service)) return false;

        var selector = Selector.From(new LabelSelector { MatchLabels = labels });
        return !api.Pods.Any(pod => pod.Namespace == service.Namespace && !pod.IsTerminal && selector.Matches(pod.Labels));
    }

    /// <summary>Whether a network policy selects the pod.</summary>
    /// <param name="direction"><c>Ingress</c> or <c>Egress</c>.</param>
    public static bool IsIsolated(this ApiFacts api, Pod pod, string direction) => api.NetworkPolicies.Any(policy =>
        policy.Namespace == pod.Namespace && policy.Spec?.PolicyTypes?.Contains(direction) == true
        && Selector.From(policy.Spec.PodSelector ?? new LabelSelector()).Matches(pod.Labels));

    /// <summary>Whether the Service has source ranges, or a policy selects one of its pods. If its pods are not known, as on a worker,
    /// any policy of its namespace might.</summary>
    public static bool IsGuarded(this ApiFacts api, Service service)
    {
        if (ServiceTypes.SourceRanges(service).Count > 0) return true;
        var selector = Selector.From(new LabelSelector { MatchLabels = service.Spec?.Selector });
        var pods = api.Pods.Where(p => p.Namespace == service.Namespace && selector.Matches(p.Labels)).ToList();
        return pods.Count > 0 ? pods.Exists(p => api.IsIsolated(p, "Ingress"))
            : api.NetworkPolicies.Any(p => p.Namespace == service.Namespace);
    }

    /// <summary>The TCP ports of its node that lead to a pod.</summary>
    public static IEnumerable<int> HostPorts(Pod pod) => HostPort.Of(pod).Where(p => p.Protocol == "TCP").Select(p => p.Port);
}
