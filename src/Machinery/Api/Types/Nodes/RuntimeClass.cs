using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Nodes;

[Doc("A way to run pods that some or all nodes are configured for.")]
[ApiType("io.k8s.api.node.v1.RuntimeClass")]
[ApiKind("node.k8s.io", "v1", "RuntimeClass")]
public sealed partial record RuntimeClass : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The name by which the container runtime of the nodes knows the configuration, a DNS label.")]
    [JsonPropertyName("handler"), Field(2, Required = true, Zero = Zero.Implied)]
    public string Handler { get => field ?? ""; init; }

    [Doc("What a pod of this class needs in addition to its containers.")]
    [JsonPropertyName("overhead"), Field(3)]
    public Overhead? Overhead { get; init; }

    [Doc("The nodes that support this class; all nodes if unset.")]
    [JsonPropertyName("scheduling"), Field(4)]
    public Scheduling? Scheduling { get; init; }
}

[Doc("Resources that belong to a pod, but to none of its containers.")]
[ApiType("io.k8s.api.node.v1.Overhead")]
public sealed partial record Overhead : ApiRecord
{
    [Doc("The same amounts for every pod.")]
    [JsonPropertyName("podFixed"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? PodFixed { get; init; }
}

[Doc("Constraints that are added to those of the pod.")]
[ApiType("io.k8s.api.node.v1.Scheduling")]
public sealed partial record Scheduling : ApiRecord
{
    [Doc("Labels that a node must have. A pod that contradicts them is refused.")]
    [JsonPropertyName("nodeSelector"), Field(1, Map = "atomic")]
    public IReadOnlyDictionary<string, string>? NodeSelector { get; init; }

    [Doc("Taints that pods of this class tolerate.")]
    [JsonPropertyName("tolerations"), Field(2, List = "atomic")]
    public IReadOnlyList<Toleration>? Tolerations { get; init; }
}

[ApiType("io.k8s.api.node.v1.RuntimeClassList")]
[ApiKind("node.k8s.io", "v1", "RuntimeClassList")]
public sealed partial record RuntimeClassList : ApiRecord, IKubeList<RuntimeClass>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<RuntimeClass> Items { get => field ?? []; init; }
}
