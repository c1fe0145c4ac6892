using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Keeps a number of equal pods running; ReplicaSet takes its place.")]
[ApiType("io.k8s.api.core.v1.ReplicationController")]
[ApiKind("", "v1", "ReplicationController")]
public sealed partial record ReplicationController : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pod template, and how many pods to keep running.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ReplicationControllerSpec? Spec { get; init; }

    [Doc("How many pods exist, and how many of them are ready.")]
    [JsonPropertyName("status"), Field(3)]
    public ReplicationControllerStatus? Status { get; init; }
}

[Doc("The pods that a ReplicationController should keep running. A change of the template does not affect existing pods.")]
[ApiType("io.k8s.api.core.v1.ReplicationControllerSpec")]
public sealed partial record ReplicationControllerSpec : ApiRecord
{
    [Doc("How many pods to keep running; 1 by default.")]
    [Default("1")]
    [JsonPropertyName("replicas"), Field(1)]
    public int? Replicas { get; init; }

    [Doc("Labels of the pods that count.")]
    [JsonPropertyName("selector"), Field(2, Map = "atomic")]
    public IReadOnlyDictionary<string, string>? Selector { get; init; }

    [Doc("The pod to create whenever there are fewer pods than replicas.")]
    [JsonPropertyName("template"), Field(3)]
    public PodTemplateSpec? Template { get; init; }

    [Doc("Seconds for which a new pod must stay ready before it counts as available; 0 by default.")]
    [JsonPropertyName("minReadySeconds"), Field(4, Zero = Zero.Omitted)]
    public int? MinReadySeconds { get; init; }
}

[Doc("The controller's counts of a ReplicationController's pods.")]
[ApiType("io.k8s.api.core.v1.ReplicationControllerStatus")]
public sealed partial record ReplicationControllerStatus : ApiRecord
{
    [Doc("How many pods it has, without those that have ended or are being deleted.")]
    [JsonPropertyName("replicas"), Field(1, Required = true)]
    public int Replicas { get; init; }

    [Doc("How many of the pods have all labels of the template, not only those of the selector.")]
    [JsonPropertyName("fullyLabeledReplicas"), Field(2, Zero = Zero.Omitted)]
    public int? FullyLabeledReplicas { get; init; }

    [JsonPropertyName("observedGeneration"), Field(3, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [Doc("How many of the pods are ready.")]
    [JsonPropertyName("readyReplicas"), Field(4, Zero = Zero.Omitted)]
    public int? ReadyReplicas { get; init; }

    [Doc("How many pods have been ready for at least minReadySeconds.")]
    [JsonPropertyName("availableReplicas"), Field(5, Zero = Zero.Omitted)]
    public int? AvailableReplicas { get; init; }

    [Doc("Contains ReplicaFailure while pods cannot be created or deleted, for example because of a quota.")]
    [JsonPropertyName("conditions"), Field(6, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<ReplicationControllerCondition>? Conditions { get; init; }
}

[Doc("One aspect of a ReplicationController's state.")]
[ApiType("io.k8s.api.core.v1.ReplicationControllerCondition")]
public sealed partial record ReplicationControllerCondition : ApiRecord
{
    [Doc("The aspect: ReplicaFailure means that pods cannot be created or deleted.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastTransitionTime"), Field(3, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(5)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.core.v1.ReplicationControllerList")]
[ApiKind("", "v1", "ReplicationControllerList")]
public sealed partial record ReplicationControllerList : ApiRecord, IKubeList<ReplicationController>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ReplicationController> Items { get => field ?? []; init; }
}
