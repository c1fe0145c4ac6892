using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Scheduling;

[Doc("A named priority for pods.")]
[ApiType("io.k8s.api.scheduling.v1.PriorityClass")]
[ApiKind("scheduling.k8s.io", "v1", "PriorityClass")]
public sealed partial record PriorityClass : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The priority of the class's pods. Pods with a higher one are scheduled first, and can preempt those with a lower one.")]
    [JsonPropertyName("value"), Field(2, Zero = Zero.Implied)]
    public int? Value { get; init; }

    [Doc("Whether pods without a class get this one.")]
    [JsonPropertyName("globalDefault"), Field(3, Zero = Zero.Omitted)]
    public bool? GlobalDefault { get; init; }

    [Doc("Tells people when to use this class; Kubernetes does not interpret it.")]
    [JsonPropertyName("description"), Field(4)]
    public string? Description { get; init; }

    [Doc("Whether its pods may push out others.")]
    [Default("\"PreemptLowerPriority\""), Enum("PreemptLowerPriority", "Never")]
    [JsonPropertyName("preemptionPolicy"), Field(5, Zero = Zero.Kept)]
    public string? PreemptionPolicy { get; init; }
}

[ApiType("io.k8s.api.scheduling.v1.PriorityClassList")]
[ApiKind("scheduling.k8s.io", "v1", "PriorityClassList")]
public sealed partial record PriorityClassList : ApiRecord, IKubeList<PriorityClass>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<PriorityClass> Items { get => field ?? []; init; }
}
