using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Apps;

[Doc("Keeps a set of equal pods and rolls out changes of their template step by step.")]
[ApiType("io.k8s.api.apps.v1.Deployment")]
[ApiKind("apps", "v1", "Deployment")]
public sealed partial record Deployment : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pod template, the number of replicas, and how changes are rolled out.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public DeploymentSpec? Spec { get; init; }

    [Doc("The progress of the rollout, and how many pods are ready.")]
    [JsonPropertyName("status"), Field(3)]
    public DeploymentStatus? Status { get; init; }
}

[Doc("The pods that a Deployment should keep running, and how it moves them to a new template.")]
[ApiType("io.k8s.api.apps.v1.DeploymentSpec")]
public sealed partial record DeploymentSpec : ApiRecord
{
    [Doc("How many pods to keep running; 1 by default.")]
    [Default("1")]
    [JsonPropertyName("replicas"), Field(1)]
    public int? Replicas { get; init; }

    [Doc("The pods that belong to the Deployment; must match the template's labels and cannot change.")]
    [JsonPropertyName("selector"), Field(2, Required = true)]
    public LabelSelector? Selector { get; init; }

    [Doc("The pod to create for each replica. Changing it starts a rollout.")]
    [JsonPropertyName("template"), Field(3, Required = true, Zero = Zero.Implied)]
    public PodTemplateSpec? Template { get; init; }

    [Doc("How old pods are replaced by new ones.")]
    [JsonPropertyName("strategy"), Field(4, Strategy = "retainKeys", Zero = Zero.Implied)]
    public DeploymentStrategy? Strategy { get; init; }

    [Doc("Seconds a new pod must be ready to count as available.")]
    [JsonPropertyName("minReadySeconds"), Field(5, Zero = Zero.Omitted)]
    public int? MinReadySeconds { get; init; }

    [Doc("Old ReplicaSets kept for rollback.")]
    [Default("10")]
    [JsonPropertyName("revisionHistoryLimit"), Field(6)]
    public int? RevisionHistoryLimit { get; init; }

    [Doc("If true, changes of the template are not rolled out until the Deployment is resumed.")]
    [JsonPropertyName("paused"), Field(7, Zero = Zero.Omitted)]
    public bool? Paused { get; init; }

    [Doc("Seconds without progress after which the rollout counts as failed; 600 by default. Nothing is rolled back.")]
    [Default("600")]
    [JsonPropertyName("progressDeadlineSeconds"), Field(9)]
    public int? ProgressDeadlineSeconds { get; init; }
}

[Doc("The controller's counts of a Deployment's pods, and the state of its rollout.")]
[ApiType("io.k8s.api.apps.v1.DeploymentStatus")]
public sealed partial record DeploymentStatus : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [Doc("How many pods the Deployment has, old and new, without those that are being deleted.")]
    [JsonPropertyName("replicas"), Field(2, Zero = Zero.Omitted)]
    public int? Replicas { get; init; }

    [Doc("Pods of the current template.")]
    [JsonPropertyName("updatedReplicas"), Field(3, Zero = Zero.Omitted)]
    public int? UpdatedReplicas { get; init; }

    [Doc("Pods ready for at least minReadySeconds.")]
    [JsonPropertyName("availableReplicas"), Field(4, Zero = Zero.Omitted)]
    public int? AvailableReplicas { get; init; }

    [Doc("Pods still missing.")]
    [JsonPropertyName("unavailableReplicas"), Field(5, Zero = Zero.Omitted)]
    public int? UnavailableReplicas { get; init; }

    [Doc("Available, Progressing and ReplicaFailure.")]
    [JsonPropertyName("conditions"), Field(6, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<DeploymentCondition>? Conditions { get; init; }

    [Doc("How many of the pods are ready.")]
    [JsonPropertyName("readyReplicas"), Field(7, Zero = Zero.Omitted)]
    public int? ReadyReplicas { get; init; }

    [JsonPropertyName("collisionCount"), Field(8)]
    public int? CollisionCount { get; init; }

    [Doc("How many pods are being deleted but have not stopped yet.")]
    [JsonPropertyName("terminatingReplicas"), Field(9)]
    public int? TerminatingReplicas { get; init; }
}

[Doc("One aspect of a Deployment's state, such as whether its rollout makes progress.")]
[ApiType("io.k8s.api.apps.v1.DeploymentCondition")]
public sealed partial record DeploymentCondition : ApiRecord
{
    [Doc("The aspect: Available, Progressing or ReplicaFailure.")]
    [JsonPropertyName("type"), Field(1, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Zero = Zero.Implied)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(5)]
    public string? Message { get; init; }

    [JsonPropertyName("lastUpdateTime"), Field(6, Zero = Zero.Null)]
    public Time? LastUpdateTime { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(7, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }
}

[ApiType("io.k8s.api.apps.v1.DeploymentList")]
[ApiKind("apps", "v1", "DeploymentList")]
public sealed partial record DeploymentList : ApiRecord, IKubeList<Deployment>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Deployment> Items { get => field ?? []; init; }
}

[Doc("How a Deployment replaces its pods after a change of the template.")]
[ApiType("io.k8s.api.apps.v1.DeploymentStrategy")]
public sealed partial record DeploymentStrategy : ApiRecord
{
    [Doc("RollingUpdate (the default) replaces a few pods at a time; Recreate stops all old pods before it starts new ones.")]
    [Enum("Recreate", "RollingUpdate")]
    [JsonPropertyName("type"), Field(1)]
    public string? Type { get; init; }

    [Doc("How many pods are replaced at a time, if type is RollingUpdate.")]
    [JsonPropertyName("rollingUpdate"), Field(2)]
    public RollingUpdateDeployment? RollingUpdate { get; init; }
}

[Doc("The pace of a Deployment's rolling update. Both limits are 25% by default, and they cannot both be 0.")]
[ApiType("io.k8s.api.apps.v1.RollingUpdateDeployment")]
public sealed partial record RollingUpdateDeployment : ApiRecord
{
    [Doc("Pods that may be missing during the rollout, as a number or percentage.")]
    [JsonPropertyName("maxUnavailable"), Field(1)]
    public IntOrString? MaxUnavailable { get; init; }

    [Doc("Pods that may exist beyond the wanted number, as a number or percentage.")]
    [JsonPropertyName("maxSurge"), Field(2)]
    public IntOrString? MaxSurge { get; init; }
}
