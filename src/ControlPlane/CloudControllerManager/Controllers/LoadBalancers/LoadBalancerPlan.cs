using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;

/// <summary>Which load balancer a Service wants. Pure.</summary>
public static class LoadBalancerPlan
{
    private const string Excluded = "node.kubernetes.io/exclude-from-external-load-balancers";

    /// <summary>The values of the label that do not exclude a node. They are the ones that Go parses as false.</summary>
    private static readonly string[] False = ["0", "f", "F", "false", "FALSE", "False"];

    /// <summary>A Service with a class is left to the controller of that class.</summary>
    public static bool Wants(Service service) =>
        !service.IsBeingDeleted && service.Spec is { Type: "LoadBalancer" } && string.IsNullOrEmpty(service.Spec.LoadBalancerClass);

    /// <summary>Whether the Service has the finalizer, but no use for a load balancer any more. A Service with a class may have the
    /// finalizer from the controller of that class. Users can remove the finalizer, so an address counts, too.</summary>
    public static bool NeedsCleanup(Service service)
    {
        var (hasFinalizer, hasAddress) = (ServiceWriter.HasFinalizer(service), service.Status?.LoadBalancer?.Ingress is { Count: > 0 });
        return service.Spec?.Type == "LoadBalancer"
            ? service.IsBeingDeleted && (hasFinalizer || (hasAddress && string.IsNullOrEmpty(service.Spec.LoadBalancerClass)))
            : hasFinalizer || hasAddress;
    }

    /// <summary>Whether a change of a Service may concern its load balancer, or lost what the controller wrote. A change of conditions does
    /// not: the controller writes one when it fails, and would try again at once.</summary>
    public static bool IsChanged(Service before, Service now) =>
        !Wants(before) || !Wants(now) || !For(before, []).IsSame(For(now, []))
            || (ServiceWriter.HasFinalizer(before) && !ServiceWriter.HasFinalizer(now))
            || !(before.Status?.LoadBalancer?.Ingress ?? []).SequenceEqual(now.Status?.LoadBalancer?.Ingress ?? []);

    public static LoadBalancer For(Service service, IEnumerable<Node> nodes)
    {
        var spec = service.Spec ?? new ServiceSpec();
        return new LoadBalancer
        {
            Id = service.Uid,
            Namespace = service.Namespace,
            Service = service.Name,
            Ports = [.. (spec.Ports ?? []).Select(p => new LoadBalancerPort(p.Name ?? "", p.Protocol ?? "TCP", p.Port, p.NodePort ?? 0))
                .OrderBy(p => p.Port).ThenBy(p => p.Protocol, StringComparer.Ordinal)],
            RequestedAddress = spec.LoadBalancerIP ?? "",
            SourceRanges = [.. ServiceTypes.SourceRanges(service).Order(StringComparer.Ordinal)],
            OnlyLocalPods = ServiceTypes.NeedsHealthCheckPort(spec),
            HealthCheckNodePort = spec.HealthCheckNodePort ?? 0,
            Annotations = [.. service.Annotations.Where(a => a.Key != WellKnownLabels.LastApplied)
                .OrderBy(a => a.Key, StringComparer.Ordinal)],
            Nodes = [.. nodes.Select(Target).OfType<CloudNode>().OrderBy(n => n.Name, StringComparer.Ordinal)],
        };
    }

    /// <summary>The node as a target of load balancers; null if it must not get traffic from them. Whether it is ready does not matter:
    /// load balancers find that out themselves, and sooner.</summary>
    public static CloudNode? Target(Node node) => node.IsBeingRemoved || IsExcluded(node) ? null : CloudNode.Of(node);

    private static bool IsExcluded(Node node) => node.Labels.TryGetValue(Excluded, out var value) && !False.Contains(value);
}
