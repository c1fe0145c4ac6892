using MiniKube.Cli.Mk.Doctor.Checks;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Derives from the objects what the pods and the clients of a node need. Pure.</summary>
internal static class TrialPlan
{
    /// <summary>Names and Services are tried in the network of an add-on's pod, or in that of the node if no such pod runs there. The
    /// trials of single pods come last, because a node runs only a limited number.</summary>
    public static List<Trial> Of(Facts facts, string node)
    {
        var sender = AddonPodOn(facts, node)?.Uid;
        var service = Trial.OfService(facts.Spec);
        Trial[] trials =
        [
            Trial.OfDns(facts.Spec) with { Pod = sender },
            Trial.OfUpstream(facts.Spec) with { Pod = sender },
            service with { Pod = sender },
            service,
            .. node == facts.OwnName ? [] : Published(facts),
            .. facts.Machines.Count > 0 ? HostPorts(facts, node) : [],
            .. ToOtherNodes(facts, node, sender),
            .. facts.Objects!.Pods.Where(pod => pod.Spec?.NodeName == node && HasPlainNetwork(pod, facts)).SelectMany(p => OfPod(p, facts)),
        ];
        return [.. trials.Distinct()];
    }

    public static IEnumerable<Trial> Published(Facts facts) => PublishedAddresses.Of(facts).Select(a => a.Trial).OfType<Trial>();

    private static Pod? AddonPodOn(Facts facts, string node) => facts.Objects!.Pods
        .Where(pod => pod.Spec?.NodeName == node && pod.IsActive && pod.IsReady && AddonPods.All.Any(addon => addon.Includes(pod)))
        .OrderByDescending(AddonPods.Storage.Includes)
        .FirstOrDefault(pod => !facts.Objects.IsIsolated(pod, "Egress"));

    private static IEnumerable<Trial> HostPorts(Facts facts, string node) =>
        from pod in facts.Objects!.Pods
        where AddressChecks.RedirectsPorts(pod, node)
        from port in Backends.HostPorts(pod)
        select new Trial(TrialKind.FreePort, facts.Machines.First(m => m.Name == node).Machine.Address, port);

    /// <summary>A machine knocks from its own network, as its API server and its node ports do, because probes test the path from its pods.
    /// </summary>
    private static IEnumerable<Trial> ToOtherNodes(Facts facts, string node, string? sender) =>
        from other in facts.Objects!.Nodes
        let isMachine = facts.Machines.Count > 0
        where other.Name != node && (isMachine || sender is not null)
        let target = AddonPodOn(facts, other.Name)
        where target is not null && HasPlainNetwork(target, facts) && !facts.Objects.IsIsolated(target, "Ingress")
        let address = target.Status!.PodIP!
        select isMachine ? Trial.OfPod(address, uid: null) : Trial.OfPod(address, target.Uid) with { Pod = sender };

    /// <summary>No network policy keeps a node from its own pods.</summary>
    private static IEnumerable<Trial> OfPod(Pod pod, Facts facts)
    {
        yield return Trial.OfPod(pod.Status!.PodIP!, pod.Uid!);

        var usesClusterDns = pod.Spec!.DnsPolicy is null or "ClusterFirst" or "ClusterFirstWithHostNet";
        if (usesClusterDns && AddonChecks.HasDns(facts) && !facts.Objects!.IsIsolated(pod, "Egress"))
            yield return Trial.OfDns(facts.Spec) with { Pod = pod.Uid };
    }

    /// <summary>Another CNI plugin or runtime may connect pods differently, and a pod that may change its own network, such as one with a
    /// VPN, may drop packets on purpose.</summary>
    private static bool HasPlainNetwork(Pod pod, Facts facts)
    {
        if (facts.Spec.Machine is { HasPodNetwork: false }) return false;
        if (pod is not { IsActive: true, IsReady: true, Status.PodIP.Length: > 0, Spec: { HostNetwork: not true, RuntimeClassName: null } })
            return false;

        return !(pod.Spec.Containers ?? []).Concat(pod.Spec.InitContainers ?? []).Select(container => container.SecurityContext)
            .Any(rights => rights?.Privileged == true || rights?.Capabilities?.Add?.Any(name => name is "NET_ADMIN" or "ALL") == true);
    }
}
