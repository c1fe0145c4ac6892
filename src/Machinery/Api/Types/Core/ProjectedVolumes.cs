using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.ProjectedVolumeSource")]
public sealed partial record ProjectedVolumeSource : ApiRecord
{
    [Doc("The sources.")]
    [JsonPropertyName("sources"), Field(1, Zero = Zero.Null, List = "atomic")]
    public IReadOnlyList<VolumeProjection>? Sources { get; init; }

    [Doc("Permission bits of the files.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(2)]
    public int? DefaultMode { get; init; }
}

[ApiType("io.k8s.api.core.v1.VolumeProjection")]
public sealed partial record VolumeProjection : ApiRecord
{
    [JsonPropertyName("secret"), Field(1)]
    public SecretProjection? Secret { get; init; }

    [JsonPropertyName("downwardAPI"), Field(2)]
    public DownwardAPIProjection? DownwardAPI { get; init; }

    [JsonPropertyName("configMap"), Field(3)]
    public ConfigMapProjection? ConfigMap { get; init; }

    [JsonPropertyName("serviceAccountToken"), Field(4)]
    public ServiceAccountTokenProjection? ServiceAccountToken { get; init; }

    [JsonPropertyName("clusterTrustBundle"), Field(5)]
    public ClusterTrustBundleProjection? ClusterTrustBundle { get; init; }

    [JsonPropertyName("podCertificate"), Field(6)]
    public PodCertificateProjection? PodCertificate { get; init; }
}

[ApiType("io.k8s.api.core.v1.KeyToPath")]
public sealed partial record KeyToPath : ApiRecord
{
    [Doc("The key.")]
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("Relative path of the file.")]
    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [Doc("Permission bits of the file.")]
    [JsonPropertyName("mode"), Field(3)]
    public int? Mode { get; init; }
}

[ApiType("io.k8s.api.core.v1.ConfigMapVolumeSource")]
public sealed partial record ConfigMapVolumeSource : ApiRecord
{
    [Doc("Name of the ConfigMap.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("Keys to show, and under which paths; all if none.")]
    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [Doc("Permission bits of the files.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(3)]
    public int? DefaultMode { get; init; }

    [Doc("Whether the ConfigMap or its keys may be absent.")]
    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.ConfigMapProjection")]
public sealed partial record ConfigMapProjection : ApiRecord
{
    [Doc("Name of the ConfigMap.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.SecretVolumeSource")]
public sealed partial record SecretVolumeSource : ApiRecord
{
    [Doc("Name of the Secret.")]
    [JsonPropertyName("secretName"), Field(1)]
    public string? SecretName { get; init; }

    [Doc("Keys to show, and under which paths; all if none.")]
    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [Doc("Permission bits of the files.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(3)]
    public int? DefaultMode { get; init; }

    [Doc("Whether the Secret or its keys may be absent.")]
    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.SecretProjection")]
public sealed partial record SecretProjection : ApiRecord
{
    [Doc("Name of the Secret.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.DownwardAPIVolumeSource")]
public sealed partial record DownwardAPIVolumeSource : ApiRecord
{
    [Doc("The files.")]
    [JsonPropertyName("items"), Field(1, List = "atomic")]
    public IReadOnlyList<DownwardAPIVolumeFile>? Items { get; init; }

    [Doc("Permission bits of the files.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(2)]
    public int? DefaultMode { get; init; }
}

[ApiType("io.k8s.api.core.v1.DownwardAPIProjection")]
public sealed partial record DownwardAPIProjection : ApiRecord
{
    [JsonPropertyName("items"), Field(1, List = "atomic")]
    public IReadOnlyList<DownwardAPIVolumeFile>? Items { get; init; }
}

[ApiType("io.k8s.api.core.v1.DownwardAPIVolumeFile")]
public sealed partial record DownwardAPIVolumeFile : ApiRecord
{
    [JsonPropertyName("path"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("fieldRef"), Field(2)]
    public ObjectFieldSelector? FieldRef { get; init; }

    [JsonPropertyName("resourceFieldRef"), Field(3)]
    public ResourceFieldSelector? ResourceFieldRef { get; init; }

    [JsonPropertyName("mode"), Field(4)]
    public int? Mode { get; init; }
}

[ApiType("io.k8s.api.core.v1.ServiceAccountTokenProjection")]
public sealed partial record ServiceAccountTokenProjection : ApiRecord
{
    [Doc("Whom the token is meant for.")]
    [JsonPropertyName("audience"), Field(1)]
    public string? Audience { get; init; }

    [Doc("Life of the token; it is renewed before.")]
    [Default("3600")]
    [JsonPropertyName("expirationSeconds"), Field(2)]
    public long? ExpirationSeconds { get; init; }

    [Doc("File name of the token.")]
    [JsonPropertyName("path"), Field(3, Required = true, Zero = Zero.Implied)]
    public string Path { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.ClusterTrustBundleProjection")]
public sealed partial record ClusterTrustBundleProjection : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Zero = Zero.Kept)]
    public string? Name { get; init; }

    [JsonPropertyName("signerName"), Field(2, Zero = Zero.Kept)]
    public string? SignerName { get; init; }

    [JsonPropertyName("labelSelector"), Field(3)]
    public LabelSelector? LabelSelector { get; init; }

    [JsonPropertyName("path"), Field(4, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("optional"), Field(5)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodCertificateProjection")]
public sealed partial record PodCertificateProjection : ApiRecord
{
    [JsonPropertyName("signerName"), Field(1, Required = true)]
    public string SignerName { get => field ?? ""; init; }

    [JsonPropertyName("keyType"), Field(2, Required = true)]
    public string KeyType { get => field ?? ""; init; }

    [JsonPropertyName("maxExpirationSeconds"), Field(3)]
    public int? MaxExpirationSeconds { get; init; }

    [JsonPropertyName("credentialBundlePath"), Field(4)]
    public string? CredentialBundlePath { get; init; }

    [JsonPropertyName("keyPath"), Field(5)]
    public string? KeyPath { get; init; }

    [JsonPropertyName("certificateChainPath"), Field(6)]
    public string? CertificateChainPath { get; init; }

    [JsonPropertyName("userAnnotations"), Field(7)]
    public IReadOnlyDictionary<string, string>? UserAnnotations { get; init; }
}
