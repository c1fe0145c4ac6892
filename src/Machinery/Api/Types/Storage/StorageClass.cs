using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Storage;

[Doc("A way to provide storage on demand.")]
[ApiType("io.k8s.api.storage.v1.StorageClass")]
[ApiKind("storage.k8s.io", "v1", "StorageClass")]
public sealed partial record StorageClass : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The driver that creates the volumes of this class, such as ebs.csi.aws.com.")]
    [JsonPropertyName("provisioner"), Field(2, Required = true)]
    public string Provisioner { get => field ?? ""; init; }

    [Doc("Settings for the driver.")]
    [JsonPropertyName("parameters"), Field(3)]
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }

    [Doc("What happens to a volume of this class when its claim is deleted: Delete (the default) or Retain.")]
    [Default("\"Delete\""), Enum("Delete", "Retain")]
    [JsonPropertyName("reclaimPolicy"), Field(4, Zero = Zero.Kept)]
    public string? ReclaimPolicy { get; init; }

    [Doc("The options with which volumes of this class are mounted, such as noatime.")]
    [JsonPropertyName("mountOptions"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? MountOptions { get; init; }

    [Doc("Whether claims may grow.")]
    [JsonPropertyName("allowVolumeExpansion"), Field(6)]
    public bool? AllowVolumeExpansion { get; init; }

    [Doc("Immediate (the default) provides a volume as soon as the claim exists; WaitForFirstConsumer waits until a pod uses it and a node is chosen.")]
    [Default("\"Immediate\""), Enum("Immediate", "WaitForFirstConsumer")]
    [JsonPropertyName("volumeBindingMode"), Field(7, Zero = Zero.Kept)]
    public string? VolumeBindingMode { get; init; }

    [Doc("The parts of the cluster, such as zones, in which volumes may be created; anywhere if empty.")]
    [JsonPropertyName("allowedTopologies"), Field(8, List = "atomic")]
    public IReadOnlyList<TopologySelectorTerm>? AllowedTopologies { get; init; }
}

[ApiType("io.k8s.api.storage.v1.StorageClassList")]
[ApiKind("storage.k8s.io", "v1", "StorageClassList")]
public sealed partial record StorageClassList : ApiRecord, IKubeList<StorageClass>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<StorageClass> Items { get => field ?? []; init; }
}
