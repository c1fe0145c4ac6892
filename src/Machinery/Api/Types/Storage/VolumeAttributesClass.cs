using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Storage;

[Doc("Settings of volumes that can be changed while in use.")]
[ApiType("io.k8s.api.storage.v1.VolumeAttributesClass")]
[ApiKind("storage.k8s.io", "v1", "VolumeAttributesClass")]
public sealed partial record VolumeAttributesClass : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The CSI driver that understands these settings; cannot change.")]
    [JsonPropertyName("driverName"), Field(2, Required = true)]
    public string DriverName { get => field ?? ""; init; }

    [Doc("Settings that the driver defines, such as IOPS or throughput. They cannot change, so move a claim to another class instead.")]
    [JsonPropertyName("parameters"), Field(3)]
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }
}

[ApiType("io.k8s.api.storage.v1.VolumeAttributesClassList")]
[ApiKind("storage.k8s.io", "v1", "VolumeAttributesClassList")]
public sealed partial record VolumeAttributesClassList : ApiRecord, IKubeList<VolumeAttributesClass>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<VolumeAttributesClass> Items { get => field ?? []; init; }
}
