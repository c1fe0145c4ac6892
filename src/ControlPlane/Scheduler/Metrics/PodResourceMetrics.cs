using System.Globalization;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Scheduler.Metrics;

/// <summary>The requests and limits of all pods that have not ended, for <c>/metrics/resources</c>.</summary>
public static class PodResourceMetrics
{
    private static readonly string[] Labels = ["namespace", "pod", "node", "scheduler", "priority", "resource", "unit"];
    private static readonly string[] Standard = [ResourceAmounts.Cpu, ResourceAmounts.MemoryName, ResourceAmounts.EphemeralStorageName];

    public static MetricRegistry Of(Func<IEnumerable<PodInfo>> pods)
    {
        var registry = new MetricRegistry(includeProcess: false);
        registry.Collect("kube_pod_resource_request", "What a pod requests.", Labels, () => pods().SelectMany(p => Series(p, p.Requests)));
        registry.Collect("kube_pod_resource_limit", "The limits of a pod.", Labels, () => pods().SelectMany(p => Series(p, p.Limits)));
        return registry;
    }

    private static IEnumerable<(string[], double)> Series(PodInfo pod, ResourceAmounts amounts)
    {
        if (pod.IsTerminal) yield break;
        var priority = pod.Priority.ToString(CultureInfo.InvariantCulture);
        foreach (var resource in Standard.Concat(amounts.Others.Keys).Where(name => amounts.Get(name) > 0))
        {
            var value = amounts.Get(resource) / (resource == ResourceAmounts.Cpu ? 1000.0 : 1);
            yield return ([pod.Namespace, pod.Name, pod.NodeName ?? "", pod.SchedulerName, priority, resource, UnitOf(resource)], value);
        }
    }

    private static string UnitOf(string resource) => resource switch
    {
        ResourceAmounts.Cpu => "cores",
        ResourceAmounts.MemoryName or ResourceAmounts.EphemeralStorageName => "bytes",
        _ => resource.StartsWith("hugepages-", StringComparison.Ordinal) ? "bytes" : "",
    };
}
