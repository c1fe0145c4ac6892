using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using ResourceList = System.Collections.Generic.IReadOnlyDictionary<string, MiniKube.Machinery.Api.Quantities.Quantity>;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What a pod as a whole requests and is limited to, by resource name. Scheduler, kubelet and quotas count pods by these amounts.
/// Resources that the pod itself names replace those of its containers, and its overhead is added. Invalid quantities, which the API server
/// refuses, are ignored.</summary>
public static class PodResources
{
    private static readonly ResourceList None = new Dictionary<string, Quantity>();

    /// <summary>Whether an administrator or a device plugin added this resource, such as <c>example.com/gpu</c>.</summary>
    public static bool IsExtended(string resource) =>
        resource.Contains('/', StringComparison.Ordinal) && !resource.Contains("kubernetes.io/", StringComparison.Ordinal);

    /// <summary>Whether an init container keeps running beside the containers that start after it.</summary>
    public static bool IsSidecar(this Container container) => container.RestartPolicy == "Always";

    /// <summary>The containers that run at the same time: all but ordinary init containers.</summary>
    public static IEnumerable<Container> LongRunningContainers(this PodSpec spec) =>
        (spec.Containers ?? []).Concat((spec.InitContainers ?? []).Where(IsSidecar));

    /// <param name="defaults">Amounts for containers that do not request these resources.</param>
    /// <param name="withOverhead">Limit ranges do not count the overhead, everything else does.</param>
    public static ResourceList Requests(Pod pod, ResourceList? defaults = null, bool withOverhead = true)
    {
        if (pod.Spec is not { } spec) return None;
        var sum = Sum(spec, c => Combine(RequestsOf(pod, c), defaults, static (requested, _) => requested));
        var requests = Replace(sum, spec.Resources?.Requests);
        if (MayBeResized(pod))
            requests = Combine(requests, Replace(sum, ReportedOfPod(pod.Status!.Resources?.Requests, spec.Resources?.Requests)), Max);
        return Combine(requests, withOverhead ? Valid(spec.Overhead) : None, static (a, b) => a + b);
    }

    /// <summary>The limits of a pod. A resource has no limit if one of the long-running containers has none for it.</summary>
    public static ResourceList Limits(PodSpec spec, bool withOverhead = true)
    {
        var sum = Sum(spec, LimitsOf);
        var limited =
            sum.Where(r => spec.LongRunningContainers().All(c => c.Resources?.Limits?.ContainsKey(r.Key) == true)).ToDictionary(
                StringComparer.Ordinal);
        return OfPod(limited, spec, withOverhead);
    }

    /// <summary>The limits of all containers together, whether or not each of them has one. A limit that has been lowered counts only
    /// when the node has applied it, which a container can prevent by using more.</summary>
    public static ResourceList SumOfLimits(Pod pod)
    {
        if (pod.Spec is not { } spec) return None;
        var wanted = OfPod(Sum(spec, LimitsOf), spec, withOverhead: true);
        if (!MayBeResized(pod)) return wanted;
        var ofContainers = Sum(spec, c => Combine(LimitsOf(c), Reported(StatusOf(pod, c)?.Resources?.Limits, None), Max));
        var applied = new ResourceRequirements { Limits = ReportedOfPod(pod.Status!.Resources?.Limits, spec.Resources?.Limits) };
        return Combine(wanted, OfPod(ofContainers, spec with { Resources = applied }, withOverhead: true), Max);
    }

    private static bool MayBeResized(Pod pod) => pod is { Metadata.Generation: > 1, Status.ContainerStatuses: not null };

    private static ContainerStatus? StatusOf(Pod pod, Container container) =>
        (pod.Status?.ContainerStatuses ?? []).Concat(pod.Status?.InitContainerStatuses ?? []).FirstOrDefault(s => s.Name == container.Name);

    public static ResourceList LimitsOf(Container container) => Valid(container.Resources?.Limits);

    /// <summary>The requests of a container. Resources that it only limits are requested up to the limit.</summary>
    public static ResourceList RequestsOf(Container container) =>
        Combine(Valid(container.Resources?.Requests), LimitsOf(container), static (request, _) => request);

    /// <summary>
    /// While a container is being resized, the larger of what it has and what it requests counts. A request that the node can never satisfy
    /// does not count, unless it has changed since the node reported it as infeasible.
    /// </summary>
    private static ResourceList RequestsOf(Pod pod, Container container)
    {
        var requests = RequestsOf(container);
        // A pod at generation 1 has never been resized. Ignore its status, so that a node cannot inflate the pod's quota usage.
        if (pod.Metadata?.Generation == 1 || StatusOf(pod, container) is not { } status) return requests;
        var has = Combine(Reported(status.Resources?.Requests, requests), Reported(status.AllocatedResources, requests), Max);
        var isInfeasible = status.AllocatedResources is not null
            && pod.Condition(ResizeCharge.PendingCondition) is { Reason: "Infeasible" } pending
            && !(pending.ObservedGeneration < pod.Metadata?.Generation);
        return isInfeasible ? has : Combine(requests, has, Max);
    }

    /// <summary>A node can write any number of resources into a status, so only those that the container can have are counted.
    /// A negative amount would cancel the quota usage of other pods.</summary>
    private static ResourceList Reported(ResourceList? reported, ResourceList requested) => reported is null ? None
        : reported.Where(r => (r.Key is "cpu" or "memory" || requested.ContainsKey(r.Key))
            && Quantity.TryParse(r.Value.Text, out var amount) && amount.Sign >= 0).ToDictionary(StringComparer.Ordinal);

    /// <summary>A node also reports the sums of the containers, which include the overhead. Only pod-level resources count.</summary>
    private static ResourceList ReportedOfPod(ResourceList? reported, ResourceList? ofPod) =>
        ofPod is null ? None : Reported(reported, None).Where(r => ofPod.ContainsKey(r.Key)).ToDictionary(StringComparer.Ordinal);

    private static ResourceList Sum(PodSpec spec, Func<Container, ResourceList> amountsOf) => PodDemand.Total(
        (spec.Containers ?? []).Select(amountsOf), (spec.InitContainers ?? []).Select(c => (amountsOf(c), c.IsSidecar())), None,
        static (a, b) => Combine(a, b, static (x, y) => x + y), static (a, b) => Combine(a, b, Max));

    private static ResourceList OfPod(ResourceList limits, PodSpec spec, bool withOverhead)
    {
        limits = Replace(limits, spec.Resources?.Limits);
        if (!withOverhead) return limits;
        return Combine(limits, Valid(spec.Overhead).Where(o => limits.ContainsKey(o.Key)).ToDictionary(), static (a, b) => a + b);
    }

    private static ResourceList Replace(ResourceList sum, ResourceList? ofPod) => Combine(Valid(ofPod), sum, static (pod, _) => pod);

    /// <summary>The amounts without those that are not quantities, with which nothing can be computed.</summary>
    public static ResourceList Valid(ResourceList? list)
    {
        if (list is null) return None;
        return list.All(r => Quantity.TryParse(r.Value.Text, out _))
            ? list
            : list.Where(r => Quantity.TryParse(r.Value.Text, out _)).ToDictionary(StringComparer.Ordinal);
    }

    private static Quantity Max(Quantity a, Quantity b) => a < b ? b : a;

    /// <summary>All resources of both lists. Those in both are combined.</summary>
    private static ResourceList Combine(ResourceList? a, ResourceList? b, Func<Quantity, Quantity, Quantity> combine)
    {
        if (b is null || b.Count == 0) return a ?? None;
        if (a is null || a.Count == 0) return b;
        var all = new Dictionary<string, Quantity>(a, StringComparer.Ordinal);
        foreach (var (name, quantity) in b) all[name] = all.TryGetValue(name, out var other) ? combine(other, quantity) : quantity;
        return all;
    }
}
