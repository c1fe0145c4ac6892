using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A machine that runs pods.")]
[ApiType("io.k8s.api.core.v1.Node")]
[ApiKind("", "v1", "Node")]
public sealed partial record Node : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What the cluster has decided about the node.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public NodeSpec? Spec { get; init; }

    [Doc("The status that the kubelet reports.")]
    [JsonPropertyName("status"), Field(3)]
    public NodeStatus? Status { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeSpec")]
public sealed partial record NodeSpec : ApiRecord
{
    [Doc("Address range for the node's pods.")]
    [JsonPropertyName("podCIDR"), Field(1)]
    public string? PodCIDR { get; init; }

    [JsonPropertyName("externalID"), Field(2)]
    public string? ExternalID { get; init; }

    [Doc("Id of the machine at its provider.")]
    [JsonPropertyName("providerID"), Field(3)]
    public string? ProviderID { get; init; }

    [Doc("Keeps new pods away.")]
    [JsonPropertyName("unschedulable"), Field(4, Zero = Zero.Omitted)]
    public bool? Unschedulable { get; init; }

    [Doc("Keep away, or push out, pods that do not tolerate them.")]
    [JsonPropertyName("taints"), Field(5, List = "atomic")]
    public IReadOnlyList<Taint>? Taints { get; init; }

    [JsonPropertyName("configSource"), Field(6)]
    public NodeConfigSource? ConfigSource { get; init; }

    [Doc("Address ranges for the node's pods, at most one per family.")]
    [JsonPropertyName("podCIDRs"), Field(7, Strategy = "merge", List = "set")]
    public IReadOnlyList<string>? PodCIDRs { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeList")]
[ApiKind("", "v1", "NodeList")]
public sealed partial record NodeList : ApiRecord, IKubeList<Node>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Node> Items { get => field ?? []; init; }
}

[ApiType("io.k8s.api.core.v1.Taint")]
public sealed partial record Taint : ApiRecord
{
    [Doc("Key of the taint.")]
    [JsonPropertyName("key"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Key { get => field ?? ""; init; }

    [Doc("Value of the taint.")]
    [JsonPropertyName("value"), Field(2)]
    public string? Value { get; init; }

    [Doc("What happens to pods that do not tolerate the taint.")]
    [Enum("NoSchedule", "PreferNoSchedule", "NoExecute")]
    [JsonPropertyName("effect"), Field(3, Required = true)]
    public string Effect { get => field ?? ""; init; }

    [Doc("When the taint was added.")]
    [JsonPropertyName("timeAdded"), Field(4)]
    public Time? TimeAdded { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeConfigSource")]
public sealed partial record NodeConfigSource : ApiRecord
{
    [JsonPropertyName("configMap"), Field(2)]
    public ConfigMapNodeConfigSource? ConfigMap { get; init; }
}

[ApiType("io.k8s.api.core.v1.ConfigMapNodeConfigSource")]
public sealed partial record ConfigMapNodeConfigSource : ApiRecord
{
    [JsonPropertyName("namespace"), Field(1, Required = true)]
    public string Namespace { get => field ?? ""; init; }

    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("uid"), Field(3)]
    public string? Uid { get; init; }

    [JsonPropertyName("resourceVersion"), Field(4)]
    public string? ResourceVersion { get; init; }

    [JsonPropertyName("kubeletConfigKey"), Field(5, Required = true)]
    public string KubeletConfigKey { get => field ?? ""; init; }
}
