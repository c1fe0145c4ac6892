using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Twins.Tests.Scheduler.Inputs;

/// <summary>Draws KubeSchedulerConfigurations that the original accepts.</summary>
internal sealed class Configurations(Draw draw)
{
    private static readonly string[] Scoring =
    [
        "TaintToleration", "NodeAffinity", "NodeResourcesFit", "PodTopologySpread", "InterPodAffinity", "DynamicResources",
        "NodeResourcesBalancedAllocation", "ImageLocality",
    ];

    private static readonly string[] Filtering =
        ["NodeUnschedulable", "TaintToleration", "NodePorts", "NodeResourcesFit", "InterPodAffinity"];

    private static readonly string[] Resources = ["cpu", "memory", "ephemeral-storage", PodSpecs.Gpu, "hugepages-2Mi", "pods"];

    /// <summary>One thread makes the search of a large cluster repeatable, and the back-off leaves each pod one attempt.</summary>
    public JsonObject Make(IEnumerable<string> profiles, bool isCustom) => Draw.Json(new
    {
        apiVersion = "kubescheduler.config.k8s.io/v1",
        kind = "KubeSchedulerConfiguration",
        parallelism = 1,
        podInitialBackoffSeconds = 3600,
        podMaxBackoffSeconds = 3600,
        percentageOfNodesToScore = isCustom ? draw.Of(0, 0, 60, 100) : 0,
        profiles = profiles.Select(schedulerName => new
        {
            schedulerName,
            plugins = isCustom ? Plugins() : null,
            pluginConfig = (isCustom ? Arguments() : [])
                .Append(Entry("DefaultPreemption", new { minCandidateNodesPercentage = 100 })).ToList(),
        }).ToList(),
    });

    private static object Entry(string name, object args) => new { name, args };

    private object[] Named(int most, params string[] names) => [.. draw.Sample(draw.Between(0, most), names).Select(name => new { name })];

    private object[] Weighted(int most) =>
        [.. draw.Sample(draw.Between(0, most), Scoring).Select(name => new { name, weight = draw.Of<int?>(null, 0, 2, 7, 1300) })];

    private object Plugins() => new
    {
        multiPoint = new
        {
            enabled = Weighted(2),
            disabled = Named(1, "ImageLocality", "DefaultPreemption", "VolumeZone", "VolumeRestrictions"),
        },
        filter = new { enabled = Named(2, Filtering), disabled = Named(1, Filtering) },
        score = new { enabled = Weighted(3), disabled = Named(2, [.. Scoring, "*"]) },
    };

    private List<object> Arguments()
    {
        var type = draw.Of("LeastAllocated", "MostAllocated", "RequestedToCapacityRatio");
        var shape = ((int[])[0, 40, 85, 100]).Select(utilization => new { utilization, score = draw.Between(0, 10) }).ToList();
        var scoringStrategy = new
        {
            type,
            resources = draw.Sample(draw.Between(0, 4), [.. Resources, DeviceInputs.Extended])
                .Select(name => new { name, weight = draw.Of(0, 1, 3, 9) }).ToList(),
            requestedToCapacityRatio = type == "RequestedToCapacityRatio" ? new { shape } : null,
        };
        var preference = new { matchExpressions = new[] { PodSpecs.Requirement("size", "Gt", "4") } };
        var addedAffinity = new
        {
            requiredDuringSchedulingIgnoredDuringExecution = draw.Maybe(0.3, 0.3, () => PodSpecs.NodeSelector("pool", "p")),
            preferredDuringSchedulingIgnoredDuringExecution = new[] { new { weight = 20, preference } },
        };
        var defaultConstraints = draw.Sample(draw.Between(0, 2), WellKnownLabels.Hostname, WellKnownLabels.Zone, "pool").Select(key => new
        {
            topologyKey = key,
            maxSkew = draw.Of(1, 2),
            whenUnsatisfiable = draw.Of("DoNotSchedule", "ScheduleAnyway"),
            nodeTaintsPolicy = draw.Of(null, "Honor"),
        }).ToList();
        object[] all =
        [
            Entry("NodeResourcesFit", new { scoringStrategy, ignoredResources = draw.Sample(1, PodSpecs.Gpu, "hugepages-2Mi", "cpu") }),
            Entry("NodeResourcesBalancedAllocation", new { resources = Named(4, Resources) }),
            Entry("NodeAffinity", new { addedAffinity }),
            Entry("PodTopologySpread", new { defaultingType = "List", defaultConstraints }),
            Entry("InterPodAffinity",
                new { hardPodAffinityWeight = draw.Of(0, 50), ignorePreferredTermsOfExistingPods = draw.Chance(0.5) }),
        ];
        return [.. all.Where(_ => draw.Chance(0.6))];
    }
}
