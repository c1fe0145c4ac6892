using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Policy;

[Doc("How many pods of a group may be taken down on purpose at a time.")]
[ApiType("io.k8s.api.policy.v1.PodDisruptionBudget")]
[ApiKind("policy", "v1", "PodDisruptionBudget")]
public sealed partial record PodDisruptionBudget : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pods that the budget protects, and how many of them must stay available.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public PodDisruptionBudgetSpec? Spec { get; init; }

    [Doc("How many of the pods are healthy, and how many may be evicted now.")]
    [JsonPropertyName("status"), Field(3)]
    public PodDisruptionBudgetStatus? Status { get; init; }
}

[Doc("Limits evictions, as by kubectl drain, with either minAvailable or maxUnavailable. It does not prevent deleting a pod.")]
[ApiType("io.k8s.api.policy.v1.PodDisruptionBudgetSpec")]
public sealed partial record PodDisruptionBudgetSpec : ApiRecord
{
    [Doc("Pods that must stay, as a number or percentage.")]
    [JsonPropertyName("minAvailable"), Field(1)]
    public IntOrString? MinAvailable { get; init; }

    [Doc("The labels of the pods that the budget protects; {} for all pods of the namespace, and none if unset.")]
    [JsonPropertyName("selector"), Field(2, Strategy = "replace")]
    public LabelSelector? Selector { get; init; }

    [Doc("Pods that may be missing, as a number or percentage.")]
    [JsonPropertyName("maxUnavailable"), Field(3)]
    public IntOrString? MaxUnavailable { get; init; }

    [Doc("When pods that are not ready may be evicted.")]
    [Enum("AlwaysAllow", "IfHealthyBudget")]
    [JsonPropertyName("unhealthyPodEvictionPolicy"), Field(4, Zero = Zero.Kept)]
    public string? UnhealthyPodEvictionPolicy { get; init; }
}

[Doc("The controller's counts, from which the API server decides whether to allow an eviction.")]
[ApiType("io.k8s.api.policy.v1.PodDisruptionBudgetStatus")]
public sealed partial record PodDisruptionBudgetStatus : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [Doc("Pods whose eviction was allowed but whose deletion the controller has not seen yet, with the time of each eviction.")]
    [JsonPropertyName("disruptedPods"), Field(2)]
    public IReadOnlyDictionary<string, Time>? DisruptedPods { get; init; }

    [Doc("How many pods may be evicted right now; at 0, evictions of healthy pods are refused.")]
    [JsonPropertyName("disruptionsAllowed"), Field(3, Zero = Zero.Implied)]
    public int? DisruptionsAllowed { get; init; }

    [Doc("How many of the selected pods are ready.")]
    [JsonPropertyName("currentHealthy"), Field(4, Zero = Zero.Implied)]
    public int? CurrentHealthy { get; init; }

    [Doc("How many pods must stay ready, computed from minAvailable or maxUnavailable.")]
    [JsonPropertyName("desiredHealthy"), Field(5, Zero = Zero.Implied)]
    public int? DesiredHealthy { get; init; }

    [Doc("How many pods there should be in all; percentages refer to this number.")]
    [JsonPropertyName("expectedPods"), Field(6, Zero = Zero.Implied)]
    public int? ExpectedPods { get; init; }

    [Doc("Contains DisruptionAllowed, whose reason says why pods can or cannot be evicted.")]
    [JsonPropertyName("conditions"), Field(7, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}

[ApiType("io.k8s.api.policy.v1.PodDisruptionBudgetList")]
[ApiKind("policy", "v1", "PodDisruptionBudgetList")]
public sealed partial record PodDisruptionBudgetList : ApiRecord, IKubeList<PodDisruptionBudget>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<PodDisruptionBudget> Items { get => field ?? []; init; }
}
