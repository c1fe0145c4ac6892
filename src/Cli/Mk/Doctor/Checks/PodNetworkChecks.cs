using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster.Observation.Machines;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the pods of each machine reach those of all others, and if not, what is likely to be in the way.</summary>
internal static class PodNetworkChecks
{
    private const int VxlanPort = 8472;

    /// <summary>A younger pod may have got its route after the routes were read.</summary>
    private static readonly TimeSpan NewPod = TimeSpan.FromSeconds(30);

    /// <summary>The two directions between machines are one finding if they fail in the same way.</summary>
    public static IEnumerable<Finding> CarriesPackets(Facts facts) =>
    [
        .. from failure in facts.PodNetwork!.Failures
           select new Finding(Severity.Warning, $"the pod network of {failure.Key} could not be tested: {failure.Value}",
               "Whether its pods reach those of the other machines is not known.", $"on {failure.Key}: mk logs agent"),
        .. from path in facts.PodNetwork.Paths
           where !path.CarriesSmall || !path.CarriesLarge
           group path by (Pair(path), path.CarriesSmall, path.Route) into same
           select Explain(same.First(), bothWays: same.Count() > 1),
    ];

    /// <summary>A pod without a probe stays Ready when another program takes down its link, or removes its route.</summary>
    public static IEnumerable<Finding> PodsHaveRoutes(Facts facts)
    {
        if (facts.Machine.Node is not { } node || facts.Objects is not { } api) return [];
        var hasRoute = api.Pods
            .Where(pod => pod.Spec?.NodeName == node && pod.Spec.HostNetwork != true)
            .Where(pod => pod is { IsReady: true, IsBeingDeleted: false } && pod.Status?.PodIP?.Contains('.') == true)
            .Where(pod => facts.Now - pod.Condition("Ready")?.LastTransitionTime?.Value > NewPod)
            .ToLookup(pod => facts.Machine.HostRoutes.Contains(pod.Status!.PodIP!));

        // Another CNI plugin may not give each pod a route.
        if (!hasRoute[true].Any()) return [];
        return hasRoute[false].Select(pod => new Finding(Severity.Error, $"the pod {pod.Key} is cut off from the network",
            $"{node} has no working route to {pod.Status!.PodIP}. Another program may have taken down the pod's link.",
            $"kubectl delete pod -n {pod.Namespace} {pod.Name}"));
    }

    private static string Pair(PodPath path) => string.Join(' ', new[] { path.From.Name, path.To.Name }.Order(StringComparer.Ordinal));

    private static Finding Explain(PodPath path, bool bothWays)
    {
        var (from, to) = (path.From.Name, path.To.Name);
        var way = bothWays ? $"between the pods of {from} and {to}" : $"from the pods of {from} to those of {to}";
        var link = bothWays ? $"between {path.From.Address} and {path.To.Address}" : $"from {path.From.Address} to {path.To.Address}";
        var forwarding = $"let the firewalls of {from} and {to} forward the packets of pods";
        if (path.CarriesSmall)
        {
            return new Finding(Severity.Error, $"large packets ({path.Mtu} bytes) do not get {way}",
                $"Small ones do, so the MTU {link} is probably lower than that of the machines' network devices. "
                    + "Connections open, and hang as soon as they carry much data.",
                "give the network devices of both machines the MTU of the path, run `mk upgrade` on them, and restart their pods");
        }

        return path.Route switch
        {
            PodRoute.None => new Finding(Severity.Error, $"no packets get {way}",
                $"{from} has no route to the pods of {to}, which its proxy should have added.", $"on {from}: mk logs proxy"),
            PodRoute.Vxlan => new Finding(Severity.Error, $"no packets get {way}",
                $"They travel in a VXLAN tunnel, so UDP port {VxlanPort} is probably blocked {link}.",
                $"open UDP port {VxlanPort} {link}, and {forwarding}"),
            _ => new Finding(Severity.Error, $"no packets get {way}",
                "The machines share a link, so these packets travel with the addresses of the pods. A firewall probably drops them, or the "
                    + "network does, as those of most clouds do.",
                $"on a machine of the control plane, run `mk init --pod-network vxlan`; or {forwarding}"),
        };
    }
}
