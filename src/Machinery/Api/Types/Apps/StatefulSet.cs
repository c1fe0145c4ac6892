using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Apps;

[Doc("Keeps pods with stable names and storage.")]
[ApiType("io.k8s.api.apps.v1.StatefulSet")]
[ApiKind("apps", "v1", "StatefulSet")]
public sealed partial record StatefulSet : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pod template, the claims of each pod, and the order in which pods are started and updated.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public StatefulSetSpec? Spec { get; init; }

    [Doc("How many pods exist, are ready and are up to date.")]
    [JsonPropertyName("status"), Field(3)]
    public StatefulSetStatus? Status { get; init; }
}

[Doc("The pods that a StatefulSet should keep running. Each has a number in its name, and keeps its name and claims when it is replaced.")]
[ApiType("io.k8s.api.apps.v1.StatefulSetSpec")]
public sealed partial record StatefulSetSpec : ApiRecord
{
    [Doc("How many pods to keep running; 1 by default.")]
    [Default("1")]
    [JsonPropertyName("replicas"), Field(1)]
    public int? Replicas { get; init; }

    [Doc("The pods that belong to the set; cannot change.")]
    [JsonPropertyName("selector"), Field(2, Required = true)]
    public LabelSelector? Selector { get; init; }

    [Doc("The pod that the set creates. When it changes, pods are replaced according to updateStrategy.")]
    [JsonPropertyName("template"), Field(3, Required = true, Zero = Zero.Implied)]
    public PodTemplateSpec? Template { get; init; }

    [Doc("Claims made for each pod.")]
    [JsonPropertyName("volumeClaimTemplates"), Field(4, List = "atomic")]
    public IReadOnlyList<PersistentVolumeClaim>? VolumeClaimTemplates { get; init; }

    [Doc("The headless Service that gives the pods their names.")]
    [JsonPropertyName("serviceName"), Field(5, Zero = Zero.Implied)]
    public string? ServiceName { get; init; }

    [Doc("OrderedReady (the default) starts and stops pods one at a time, in order; Parallel does not wait for one before the next.")]
    [Default("\"OrderedReady\""), Enum("OrderedReady", "Parallel")]
    [JsonPropertyName("podManagementPolicy"), Field(6)]
    public string? PodManagementPolicy { get; init; }

    [Doc("How pods are replaced by new ones.")]
    [JsonPropertyName("updateStrategy"), Field(7, Zero = Zero.Implied)]
    public StatefulSetUpdateStrategy? UpdateStrategy { get; init; }

    [Doc("Old revisions kept for rollback.")]
    [Default("10")]
    [JsonPropertyName("revisionHistoryLimit"), Field(8)]
    public int? RevisionHistoryLimit { get; init; }

    [Doc("Seconds for which a new pod must stay ready before it counts as available; 0 by default.")]
    [JsonPropertyName("minReadySeconds"), Field(9, Zero = Zero.Omitted)]
    public int? MinReadySeconds { get; init; }

    [Doc("Whether the pods' claims are deleted when the set is deleted or scaled down; by default they are kept.")]
    [JsonPropertyName("persistentVolumeClaimRetentionPolicy"), Field(10)]
    public StatefulSetPersistentVolumeClaimRetentionPolicy? PersistentVolumeClaimRetentionPolicy { get; init; }

    [Doc("Lets the numbers in the pods' names begin at a value other than 0.")]
    [JsonPropertyName("ordinals"), Field(11)]
    public StatefulSetOrdinals? Ordinals { get; init; }
}

[Doc("The controller's counts of a StatefulSet's pods, and the revisions that they run.")]
[ApiType("io.k8s.api.apps.v1.StatefulSetStatus")]
public sealed partial record StatefulSetStatus : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [Doc("How many pods of the set exist.")]
    [JsonPropertyName("replicas"), Field(2, Required = true)]
    public int Replicas { get; init; }

    [Doc("How many of the pods are ready.")]
    [JsonPropertyName("readyReplicas"), Field(3, Zero = Zero.Omitted)]
    public int? ReadyReplicas { get; init; }

    [Doc("How many pods were made from currentRevision.")]
    [JsonPropertyName("currentReplicas"), Field(4, Zero = Zero.Omitted)]
    public int? CurrentReplicas { get; init; }

    [Doc("How many pods were made from updateRevision.")]
    [JsonPropertyName("updatedReplicas"), Field(5, Zero = Zero.Omitted)]
    public int? UpdatedReplicas { get; init; }

    [Doc("The ControllerRevision that the pods had before the update; equal to updateRevision once the update is complete.")]
    [JsonPropertyName("currentRevision"), Field(6)]
    public string? CurrentRevision { get; init; }

    [Doc("The ControllerRevision of the newest template, to which pods are being updated.")]
    [JsonPropertyName("updateRevision"), Field(7)]
    public string? UpdateRevision { get; init; }

    [JsonPropertyName("collisionCount"), Field(9)]
    public int? CollisionCount { get; init; }

    [Doc("Observations about the StatefulSet. The built-in controller sets none.")]
    [JsonPropertyName("conditions"), Field(10, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<StatefulSetCondition>? Conditions { get; init; }

    [Doc("How many pods have been ready for at least minReadySeconds.")]
    [JsonPropertyName("availableReplicas"), Field(11, Zero = Zero.Implied)]
    public int? AvailableReplicas { get; init; }
}

[Doc("One aspect of a StatefulSet's state.")]
[ApiType("io.k8s.api.apps.v1.StatefulSetCondition")]
public sealed partial record StatefulSetCondition : ApiRecord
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

[ApiType("io.k8s.api.apps.v1.StatefulSetList")]
[ApiKind("apps", "v1", "StatefulSetList")]
public sealed partial record StatefulSetList : ApiRecord, IKubeList<StatefulSet>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<StatefulSet> Items { get => field ?? []; init; }
}

[Doc("How a StatefulSet replaces its pods after a change of the template.")]
[ApiType("io.k8s.api.apps.v1.StatefulSetUpdateStrategy")]
public sealed partial record StatefulSetUpdateStrategy : ApiRecord
{
    [Doc("RollingUpdate (the default) replaces pods automatically; OnDelete replaces a pod only after you delete it.")]
    [Enum("OnDelete", "RollingUpdate")]
    [JsonPropertyName("type"), Field(1)]
    public string? Type { get; init; }

    [Doc("Which pods are updated, and how many at a time, if type is RollingUpdate.")]
    [JsonPropertyName("rollingUpdate"), Field(2)]
    public RollingUpdateStatefulSetStrategy? RollingUpdate { get; init; }
}

[Doc("The extent and pace of a StatefulSet's rolling update, which goes from the highest pod number to the lowest.")]
[ApiType("io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy")]
public sealed partial record RollingUpdateStatefulSetStrategy : ApiRecord
{
    [Doc("Pods with a lower number keep the old template, so that you can try an update on a few pods; 0 by default.")]
    [JsonPropertyName("partition"), Field(1)]
    public int? Partition { get; init; }

    [Doc("How many pods the update may take down at once, as a number or a percentage; 1 by default.")]
    [JsonPropertyName("maxUnavailable"), Field(2)]
    public IntOrString? MaxUnavailable { get; init; }
}

[Doc("The numbering of a StatefulSet's pods.")]
[ApiType("io.k8s.api.apps.v1.StatefulSetOrdinals")]
public sealed partial record StatefulSetOrdinals : ApiRecord
{
    [Doc("The number of the first pod; 0 by default. With 5, the pods are NAME-5, NAME-6 and so on.")]
    [JsonPropertyName("start"), Field(1, Zero = Zero.Implied)]
    public int? Start { get; init; }
}

[Doc("Whether the claims made from volumeClaimTemplates outlive their pods: Retain (the default) or Delete.")]
[ApiType("io.k8s.api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy")]
public sealed partial record StatefulSetPersistentVolumeClaimRetentionPolicy : ApiRecord
{
    [Doc("What happens to the claims when the set is deleted.")]
    [Default("\"Retain\""), Enum("Delete", "Retain")]
    [JsonPropertyName("whenDeleted"), Field(1)]
    public string? WhenDeleted { get; init; }

    [Doc("What happens to the claims of pods removed by scaling.")]
    [Default("\"Retain\""), Enum("Delete", "Retain")]
    [JsonPropertyName("whenScaled"), Field(2)]
    public string? WhenScaled { get; init; }
}
