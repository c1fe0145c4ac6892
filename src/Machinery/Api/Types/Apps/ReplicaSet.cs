using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Apps;

[Doc("Keeps a number of equal pods running.")]
[ApiType("io.k8s.api.apps.v1.ReplicaSet")]
[ApiKind("apps", "v1", "ReplicaSet")]
public sealed partial record ReplicaSet : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pod template, and how many pods to keep running.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public ReplicaSetSpec? Spec { get; init; }

    [Doc("How many pods exist, and how many of them are ready.")]
    [JsonPropertyName("status"), Field(3)]
    public ReplicaSetStatus? Status { get; init; }
}

[Doc("The pods that a ReplicaSet should keep running. A change of the template does not affect existing pods.")]
[ApiType("io.k8s.api.apps.v1.ReplicaSetSpec")]
public sealed partial record ReplicaSetSpec : ApiRecord
{
    [Doc("How many pods to keep running; 1 by default.")]
    [Default("1")]
    [JsonPropertyName("replicas"), Field(1)]
    public int? Replicas { get; init; }

    [Doc("The pods that belong to the ReplicaSet; cannot change.")]
    [JsonPropertyName("selector"), Field(2, Required = true)]
    public LabelSelector? Selector { get; init; }

    [Doc("The pod to create whenever there are fewer pods than replicas.")]
    [JsonPropertyName("template"), Field(3, Zero = Zero.Implied)]
    public PodTemplateSpec? Template { get; init; }

    [Doc("Seconds a pod must be ready to count as available.")]
    [JsonPropertyName("minReadySeconds"), Field(4, Zero = Zero.Omitted)]
    public int? MinReadySeconds { get; init; }
}

[Doc("The controller's counts of a ReplicaSet's pods.")]
[ApiType("io.k8s.api.apps.v1.ReplicaSetStatus")]
public sealed partial record ReplicaSetStatus : ApiRecord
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

    [Doc("Pods ready for at least minReadySeconds.")]
    [JsonPropertyName("availableReplicas"), Field(5, Zero = Zero.Omitted)]
    public int? AvailableReplicas { get; init; }

    [Doc("Contains ReplicaFailure while pods cannot be created or deleted, for example because of a quota.")]
    [JsonPropertyName("conditions"), Field(6, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<ReplicaSetCondition>? Conditions { get; init; }

    [Doc("How many pods are being deleted but have not stopped yet.")]
    [JsonPropertyName("terminatingReplicas"), Field(7)]
    public int? TerminatingReplicas { get; init; }
}

[Doc("One aspect of a ReplicaSet's state.")]
[ApiType("io.k8s.api.apps.v1.ReplicaSetCondition")]
public sealed partial record ReplicaSetCondition : ApiRecord
{
    [Doc("The aspect: ReplicaFailure means that pods cannot be created or deleted.")]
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

[ApiType("io.k8s.api.apps.v1.ReplicaSetList")]
[ApiKind("apps", "v1", "ReplicaSetList")]
public sealed partial record ReplicaSetList : ApiRecord, IKubeList<ReplicaSet>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ReplicaSet> Items { get => field ?? []; init; }
}
