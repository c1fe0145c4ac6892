using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A scope for names; deleting it deletes everything in it.")]
[ApiType("io.k8s.api.core.v1.Namespace")]
[ApiKind("", "v1", "Namespace")]
public sealed partial record Namespace : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What must be cleaned up before the namespace can disappear.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public NamespaceSpec? Spec { get; init; }

    [Doc("Whether the namespace is active or being deleted, and what delays its deletion.")]
    [JsonPropertyName("status"), Field(3)]
    public NamespaceStatus? Status { get; init; }
}

[Doc("Holds the finalizers that keep a deleted namespace until its contents are gone.")]
[ApiType("io.k8s.api.core.v1.NamespaceSpec")]
public sealed partial record NamespaceSpec : ApiRecord
{
    [Doc("Must be empty before the namespace is removed.")]
    [JsonPropertyName("finalizers"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Finalizers { get; init; }
}

[Doc("Whether a namespace is in use or being deleted.")]
[ApiType("io.k8s.api.core.v1.NamespaceStatus")]
public sealed partial record NamespaceStatus : ApiRecord
{
    [Doc("Whether the namespace is being deleted.")]
    [Enum("Active", "Terminating")]
    [JsonPropertyName("phase"), Field(1)]
    public string? Phase { get; init; }

    [Doc("Why a deletion has not finished, such as objects or finalizers that remain.")]
    [JsonPropertyName("conditions"), Field(2, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<NamespaceCondition>? Conditions { get; init; }
}

[Doc("One thing that can delay the deletion of a namespace.")]
[ApiType("io.k8s.api.core.v1.NamespaceCondition")]
public sealed partial record NamespaceCondition : ApiRecord
{
    [Doc("The obstacle, such as NamespaceContentRemaining or NamespaceFinalizersRemaining.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastTransitionTime"), Field(4, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(5)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(6)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.core.v1.NamespaceList")]
[ApiKind("", "v1", "NamespaceList")]
public sealed partial record NamespaceList : ApiRecord, IKubeList<Namespace>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Namespace> Items { get => field ?? []; init; }
}
