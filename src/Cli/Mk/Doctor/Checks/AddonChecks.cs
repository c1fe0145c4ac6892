using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the parts of the cluster that run as pods do, and whether the metrics API answers.</summary>
internal static class AddonChecks
{
    public static IEnumerable<Finding> AddonsRun(Facts facts) => AddonPods.All.Select(addon => FailureOf(addon, facts)).OfType<Finding>();

    /// <summary>Null if the add-on works, or has been removed with its Service. DNS is needed unless it is disabled.</summary>
    private static Finding? FailureOf(AddonPods addon, Facts facts)
    {
        var api = facts.Objects!;
        var title = $"the add-on {addon.Title} is not healthy";
        var pods = api.Pods.Where(p => addon.Includes(p) && p.IsActive).ToList();
        var unready = pods.FindAll(p => !p.IsReady && !api.Nodes.Any(n => n.Name == p.Spec?.NodeName && !n.IsReady));
        var isDead = IsDead(addon, facts);
        if (unready.Find(p => isDead || PodChecks.IsPastStart(p, facts.Now) || PodChecks.FailureOf(p, facts.Now) is not null) is { } pod)
        {
            var failure = PodChecks.FailureOf(pod, facts.Now);
            if (failure is null && !PodChecks.IsPastStart(pod, facts.Now))
            {
                return new Finding($"{title}: {Place(pod)} is still starting", addon.Loss + api.LastWarning(pod),
                    $"wait a minute, or see {facts.OnControlPlane()}`{PodChecks.Inspection(pod, null)}`").At(pod.Spec?.NodeName);
            }

            return new Finding($"{title}: {Advice.List(unready.Select(Place))} ({failure ?? "not ready"})",
                addon.Loss + api.LastWarning(pod),
                $"{facts.OnControlPlane()}{PodChecks.Inspection(pod, failure)}" + (facts.Spec.IsDisabled(addon.Part) ? ""
                    : $"; to restore its image and settings: {facts.On(pod.Spec?.NodeName ?? "")}mk up"))
                .At(unready.Select(p => p.Spec?.NodeName));
        }

        return !isDead ? null : new Finding($"{title}: no pod serves it", addon.Loss,
            pods.Count > 0 && unready.Count == 0 && !pods.Exists(p => p.IsReady)
                ? $"bring {Advice.List(pods.Select(p => p.Spec?.NodeName ?? ""))} back"
                : facts.Spec.IsDisabled(addon.Part) ? $"it is disabled, so check its replacement: kubectl get all -n {AddonPods.Namespace}"
                : $"{facts.OnControlPlane()}mk up; if that does not bring it back: kubectl describe all {addon.Selection}");
    }

    /// <summary>False if our DNS is disabled, and nothing has taken its place.</summary>
    public static bool HasDns(Facts facts) =>
        !facts.Spec.IsDisabled(OptionalParts.Dns) || facts.Objects?.Services.Any(s => s.Spec?.ClusterIP == facts.Spec.ClusterDns) == true;

    /// <summary>False if our metrics server is disabled, and no other one answers.</summary>
    public static bool HasMetrics(Facts facts) => !facts.Spec.IsDisabled(OptionalParts.Metrics) || facts.Metrics is { Failure: null };

    public static IEnumerable<Finding> MetricsAnswer(Facts facts)
    {
        var logs = $"kubectl logs {AddonPods.Metrics.Selection}";
        if (facts.Metrics!.Failure is { } failure)
        {
            yield return new Finding($"the metrics API does not answer: {failure}", AddonPods.Metrics.Loss,
                $"kubectl describe apiservice v1beta1.metrics.k8s.io; if it is missing: mk up; otherwise: {logs}");
        }
        else if (WithoutMetrics(facts).Where(n => IsMeasurable(n, facts)).Select(n => n.Name).ToList() is [_, ..] nodes)
        {
            yield return new Finding($"the metrics API has nothing for {Advice.List(nodes)}",
                $"The add-on does not get the metrics from TCP port 10250 of the kubelet. {AddonPods.Metrics.Loss}", logs).At(nodes);
        }
    }

    public static string? UnmeasuredNodes(Facts facts) => WithoutMetrics(facts).Select(n => n.Name).ToList() is [_, ..] nodes
        ? $"not yet for {Advice.List(nodes)}"
        : null;

    private static string Place(Pod pod) => pod.Spec?.NodeName is { Length: > 0 } node ? $"{pod.Name} on {node}" : pod.Name;

    private static IEnumerable<Node> WithoutMetrics(Facts facts) => facts.Api!.Nodes.ExceptBy(facts.Metrics!.Nodes, n => n.Name);

    /// <summary>The first metrics take two readings after the start of the node or the add-on.</summary>
    private static bool IsMeasurable(Node node, Facts facts) => node.IsReady && !facts.Api!.Pods.Where(AddonPods.Metrics.Includes)
        .Select(p => p.Condition("Ready")?.LastTransitionTime)
        .Concat(node.Status!.Conditions!.Where(c => c.Type == "Ready").Select(c => c.LastTransitionTime))
        .Any(since => facts.Now - since?.Value < PodChecks.MaxStartTime);

    private static bool IsDead(AddonPods addon, Facts facts)
    {
        var (api, key) = (facts.Objects!, $"{AddonPods.Namespace}/{addon.Name}");
        var service = api.Services.FirstOrDefault(s => addon == AddonPods.Dns ? s.Spec?.ClusterIP == facts.Spec.ClusterDns : s.Key == key);
        return service is not null ? !api.HasReadyEndpoint(service)
            : addon == AddonPods.Dns ? api.Services.Count > 0 && !facts.Spec.IsDisabled(OptionalParts.Dns)
            : api.DaemonSets.Any(d => d.Key == key && d.Status is { NumberReady: 0, DesiredNumberScheduled: > 0 });
    }
}
