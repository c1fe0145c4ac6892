using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Apps;

[Doc("Keeps one pod on each fitting node.")]
[ApiType("io.k8s.api.apps.v1.DaemonSet")]
[ApiKind("apps", "v1", "DaemonSet")]
public sealed partial record DaemonSet : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pod to run on each node, and how it is updated.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public DaemonSetSpec? Spec { get; init; }

    [Doc("On how many nodes the pod is scheduled, ready and up to date.")]
    [JsonPropertyName("status"), Field(3)]
    public DaemonSetStatus? Status { get; init; }
}

[Doc("The pod that a DaemonSet runs on each eligible node, and how it replaces pods when the template changes.")]
[ApiType("io.k8s.api.apps.v1.DaemonSetSpec")]
public sealed partial record DaemonSetSpec : ApiRecord
{
    [Doc("The pods that belong to the set; cannot change.")]
    [JsonPropertyName("selector"), Field(1, Required = true)]
    public LabelSelector? Selector { get; init; }

    [Doc("The pod that the set creates. When it changes, pods are replaced according to updateStrategy.")]
    [JsonPropertyName("template"), Field(2, Required = true, Zero = Zero.Implied)]
    public PodTemplateSpec? Template { get; init; }

    [Doc("How pods are replaced by new ones.")]
    [JsonPropertyName("updateStrategy"), Field(3, Zero = Zero.Implied)]
    public DaemonSetUpdateStrategy? UpdateStrategy { get; init; }

    [Doc("Seconds for which a new pod must stay ready before it counts as available; 0 by default.")]
    [JsonPropertyName("minReadySeconds"), Field(4, Zero = Zero.Omitted)]
    public int? MinReadySeconds { get; init; }

    [Doc("Old revisions kept for rollback.")]
    [Default("10")]
    [JsonPropertyName("revisionHistoryLimit"), Field(6)]
    public int? RevisionHistoryLimit { get; init; }
}

[Doc("The controller's counts of the nodes that run, or should run, a DaemonSet's pod.")]
[ApiType("io.k8s.api.apps.v1.DaemonSetStatus")]
public sealed partial record DaemonSetStatus : ApiRecord
{
    [Doc("How many of the nodes that should have the pod do have it.")]
    [JsonPropertyName("currentNumberScheduled"), Field(1, Required = true)]
    public int CurrentNumberScheduled { get; init; }

    [Doc("How many nodes have the pod although they should not.")]
    [JsonPropertyName("numberMisscheduled"), Field(2, Required = true)]
    public int NumberMisscheduled { get; init; }

    [Doc("How many nodes are eligible, and so should have the pod.")]
    [JsonPropertyName("desiredNumberScheduled"), Field(3, Required = true)]
    public int DesiredNumberScheduled { get; init; }

    [Doc("On how many eligible nodes the pod is ready.")]
    [JsonPropertyName("numberReady"), Field(4, Required = true)]
    public int NumberReady { get; init; }

    [JsonPropertyName("observedGeneration"), Field(5, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [Doc("On how many nodes the pod was made from the current template.")]
    [JsonPropertyName("updatedNumberScheduled"), Field(6, Zero = Zero.Omitted)]
    public int? UpdatedNumberScheduled { get; init; }

    [Doc("On how many eligible nodes the pod has been ready for minReadySeconds.")]
    [JsonPropertyName("numberAvailable"), Field(7, Zero = Zero.Omitted)]
    public int? NumberAvailable { get; init; }

    [Doc("On how many eligible nodes the pod is missing or not available yet.")]
    [JsonPropertyName("numberUnavailable"), Field(8, Zero = Zero.Omitted)]
    public int? NumberUnavailable { get; init; }

    [JsonPropertyName("collisionCount"), Field(9)]
    public int? CollisionCount { get; init; }

    [Doc("Observations about the DaemonSet. The built-in controller sets none.")]
    [JsonPropertyName("conditions"), Field(10, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<DaemonSetCondition>? Conditions { get; init; }
}

[Doc("One aspect of a DaemonSet's state.")]
[ApiType("io.k8s.api.apps.v1.DaemonSetCondition")]
public sealed partial record DaemonSetCondition : ApiRecord
{
    [Doc("The aspect, as one CamelCase word. Kubernetes itself defines none for this kind.")]
    [JsonPropertyName("type"), Field(1, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Zero = Zero.Implied)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastTransitionTime"), Field(3, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(5)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.apps.v1.DaemonSetList")]
[ApiKind("apps", "v1", "DaemonSetList")]
public sealed partial record DaemonSetList : ApiRecord, IKubeList<DaemonSet>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<DaemonSet> Items { get => field ?? []; init; }
}

[Doc("How a DaemonSet replaces its pods after a change of the template.")]
[ApiType("io.k8s.api.apps.v1.DaemonSetUpdateStrategy")]
public sealed partial record DaemonSetUpdateStrategy : ApiRecord
{
    [Doc("RollingUpdate (the default) replaces pods automatically; OnDelete replaces a pod only after you delete it.")]
    [Enum("OnDelete", "RollingUpdate")]
    [JsonPropertyName("type"), Field(1)]
    public string? Type { get; init; }

    [Doc("How many nodes are updated at a time, if type is RollingUpdate.")]
    [JsonPropertyName("rollingUpdate"), Field(2)]
    public RollingUpdateDaemonSet? RollingUpdate { get; init; }
}

[Doc("The pace of a DaemonSet's rolling update.")]
[ApiType("io.k8s.api.apps.v1.RollingUpdateDaemonSet")]
public sealed partial record RollingUpdateDaemonSet : ApiRecord
{
    [Doc("How many nodes may be without an available pod during the update, as a number or a percentage; 1 by default.")]
    [JsonPropertyName("maxUnavailable"), Field(1)]
    public IntOrString? MaxUnavailable { get; init; }

    [Doc("On how many nodes the new pod may start before the old one stops, as a number or a percentage; 0 by default.")]
    [JsonPropertyName("maxSurge"), Field(2)]
    public IntOrString? MaxSurge { get; init; }
}
