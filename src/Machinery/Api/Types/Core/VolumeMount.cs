using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Makes one of the pod's volumes appear at a path in a container.")]
[ApiType("io.k8s.api.core.v1.VolumeMount")]
public sealed partial record VolumeMount : ApiRecord
{
    [Doc("The entry of the pod's spec.volumes to mount.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Mount without write access.")]
    [JsonPropertyName("readOnly"), Field(2, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("Path in the container; no colon.")]
    [JsonPropertyName("mountPath"), Field(3, Required = true)]
    public string MountPath { get => field ?? ""; init; }

    [Doc("Path within the volume to mount instead of its root.")]
    [JsonPropertyName("subPath"), Field(4)]
    public string? SubPath { get; init; }

    [Doc("How mounts travel between node and container.")]
    [Enum("Bidirectional", "HostToContainer", "None")]
    [JsonPropertyName("mountPropagation"), Field(5, Zero = Zero.Kept)]
    public string? MountPropagation { get; init; }

    [Doc("Like subPath, with $(NAME) expanded from the environment.")]
    [JsonPropertyName("subPathExpr"), Field(6)]
    public string? SubPathExpr { get; init; }

    [Doc("Whether readOnly covers mounts below.")]
    [Enum("Disabled", "Enabled", "IfPossible")]
    [JsonPropertyName("recursiveReadOnly"), Field(7, Zero = Zero.Kept)]
    public string? RecursiveReadOnly { get; init; }

    [Doc("Belongs to the feature gate VolumeBindMountOptions, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("bindMountOptions"), Field(8, List = "set")]
    public IReadOnlyList<string>? BindMountOptions { get; init; }
}

[Doc("Gives a container a volume as a raw block device, without a file system.")]
[ApiType("io.k8s.api.core.v1.VolumeDevice")]
public sealed partial record VolumeDevice : ApiRecord
{
    [Doc("Name of a claim in block mode.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Path of the device in the container.")]
    [JsonPropertyName("devicePath"), Field(2, Required = true)]
    public string DevicePath { get => field ?? ""; init; }
}
