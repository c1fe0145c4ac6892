using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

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

    [Doc("The node's taints and address ranges, and whether it takes new pods.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public NodeSpec? Spec { get; init; }

    [Doc("The status that the kubelet reports.")]
    [JsonPropertyName("status"), Field(3)]
    public NodeStatus? Status { get; init; }
}

[Doc("The settings of a node that administrators and controllers make, such as its taints and its address range for pods.")]
[ApiType("io.k8s.api.core.v1.NodeSpec")]
public sealed partial record NodeSpec : ApiRecord
{
    [Doc("Address range for the node's pods.")]
    [JsonPropertyName("podCIDR"), Field(1)]
    public string? PodCIDR { get; init; }

    [Doc("Once the machine's id at its provider; no longer used. See providerID.")]
    [JsonPropertyName("externalID"), Field(2)]
    public string? ExternalID { get; init; }

    [Doc("Id of the machine at its provider.")]
    [JsonPropertyName("providerID"), Field(3)]
    public string? ProviderID { get; init; }

    [Doc("If true, no new pods are scheduled on the node, and running ones stay; kubectl cordon sets it.")]
    [JsonPropertyName("unschedulable"), Field(4, Zero = Zero.Omitted)]
    public bool? Unschedulable { get; init; }

    [Doc("Keep away, or push out, pods that do not tolerate them.")]
    [JsonPropertyName("taints"), Field(5, List = "atomic")]
    public IReadOnlyList<Taint>? Taints { get; init; }

    [Doc("Once the ConfigMap from which the kubelet took its configuration; no longer used.")]
    [JsonPropertyName("configSource"), Field(6)]
    public NodeConfigSource? ConfigSource { get; init; }

    [Doc("Address ranges for the node's pods, at most one per family.")]
    [JsonPropertyName("podCIDRs"), Field(7, Strategy = "merge", List = "set")]
    public IReadOnlyList<string>? PodCIDRs { get; init; }

    [Doc("Belongs to the feature gate InPlacePodVerticalScalingSchedulerPreemption, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("podPreemptionPolicy"), Field(8)]
    public NodePodPreemptionPolicy? PodPreemptionPolicy { get; init; }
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

[Doc("A mark on a node that repels the pods without a matching toleration.")]
[ApiType("io.k8s.api.core.v1.Taint")]
public sealed partial record Taint : ApiRecord
{
    [Doc("What tolerations refer to the taint by, such as node.kubernetes.io/unreachable.")]
    [JsonPropertyName("key"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Key { get => field ?? ""; init; }

    [Doc("An optional text that a toleration with the operator Equal must match.")]
    [JsonPropertyName("value"), Field(2)]
    public string? Value { get; init; }

    [Doc("For pods that do not tolerate it: NoSchedule keeps new ones away, PreferNoSchedule tries to, and NoExecute also evicts running ones.")]
    [Enum("NoSchedule", "PreferNoSchedule", "NoExecute")]
    [JsonPropertyName("effect"), Field(3, Required = true)]
    public string Effect { get => field ?? ""; init; }

    [Doc("When the taint was added.")]
    [JsonPropertyName("timeAdded"), Field(4)]
    public Time? TimeAdded { get; init; }
}

[Doc("Where a kubelet once took its configuration from. Kubernetes has removed this feature.")]
[ApiType("io.k8s.api.core.v1.NodeConfigSource")]
public sealed partial record NodeConfigSource : ApiRecord
{
    [Doc("The ConfigMap with the kubelet's configuration; no longer used.")]
    [JsonPropertyName("configMap"), Field(2)]
    public ConfigMapNodeConfigSource? ConfigMap { get; init; }
}

[Doc("A ConfigMap from which a kubelet once took its configuration. Kubernetes has removed this feature.")]
[ApiType("io.k8s.api.core.v1.ConfigMapNodeConfigSource")]
public sealed partial record ConfigMapNodeConfigSource : ApiRecord
{
    [Doc("The namespace that the ConfigMap is in.")]
    [JsonPropertyName("namespace"), Field(1, Required = true)]
    public string Namespace { get => field ?? ""; init; }

    [Doc("The ConfigMap that held the configuration.")]
    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The uid of the ConfigMap that the kubelet read; only in a node's status.")]
    [JsonPropertyName("uid"), Field(3)]
    public string? Uid { get; init; }

    [Doc("The version of the ConfigMap that the kubelet read; only in a node's status.")]
    [JsonPropertyName("resourceVersion"), Field(4)]
    public string? ResourceVersion { get; init; }

    [Doc("The key of the ConfigMap whose value is the KubeletConfiguration.")]
    [JsonPropertyName("kubeletConfigKey"), Field(5, Required = true)]
    public string KubeletConfigKey { get => field ?? ""; init; }
}

[Doc("Belongs to the feature gate InPlacePodVerticalScalingSchedulerPreemption, which MiniKube lacks.")]
[ApiType("io.k8s.api.core.v1.NodePodPreemptionPolicy")]
public sealed partial record NodePodPreemptionPolicy : ApiRecord
{
    [Doc("Belongs to the feature gate InPlacePodVerticalScalingSchedulerPreemption, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("disableResizePreemption"), Field(1, List = "set")]
    public IReadOnlyList<string>? DisableResizePreemption { get; init; }
}
