using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A volume that combines files from Secrets, ConfigMaps, the pod's own fields and tokens in one directory.")]
[ApiType("io.k8s.api.core.v1.ProjectedVolumeSource")]
public sealed partial record ProjectedVolumeSource : ApiRecord
{
    [Doc("What the files are made from; each source adds its files to the directory.")]
    [JsonPropertyName("sources"), Field(1, Zero = Zero.Null, List = "atomic")]
    public IReadOnlyList<VolumeProjection>? Sources { get; init; }

    [Doc("The permission bits of files without a mode of their own; 0644 by default, which is 420 in JSON.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(2)]
    public int? DefaultMode { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("defaultUser"), Field(3)]
    public long? DefaultUser { get; init; }
}

[Doc("One source of files in a projected volume. Set only one of the members.")]
[ApiType("io.k8s.api.core.v1.VolumeProjection")]
public sealed partial record VolumeProjection : ApiRecord
{
    [Doc("Files with the values of a Secret.")]
    [JsonPropertyName("secret"), Field(1)]
    public SecretProjection? Secret { get; init; }

    [Doc("Files with fields of the pod itself, such as its labels.")]
    [JsonPropertyName("downwardAPI"), Field(2)]
    public DownwardAPIProjection? DownwardAPI { get; init; }

    [Doc("Files with the values of a ConfigMap.")]
    [JsonPropertyName("configMap"), Field(3)]
    public ConfigMapProjection? ConfigMap { get; init; }

    [Doc("A file with a token of the pod's service account, which the kubelet renews.")]
    [JsonPropertyName("serviceAccountToken"), Field(4)]
    public ServiceAccountTokenProjection? ServiceAccountToken { get; init; }

    [Doc("A file with the certificate authorities of ClusterTrustBundles, which the kubelet keeps up to date.")]
    [JsonPropertyName("clusterTrustBundle"), Field(5)]
    public ClusterTrustBundleProjection? ClusterTrustBundle { get; init; }

    [Doc("A private key and a certificate for the pod, which the kubelet requests and renews.")]
    [JsonPropertyName("podCertificate"), Field(6)]
    public PodCertificateProjection? PodCertificate { get; init; }
}

[Doc("Puts one value of a ConfigMap or Secret into a file of a volume.")]
[ApiType("io.k8s.api.core.v1.KeyToPath")]
public sealed partial record KeyToPath : ApiRecord
{
    [Doc("The entry of the ConfigMap or Secret whose value becomes the content of the file.")]
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("The path of the file, relative to the root of the volume and without '..'.")]
    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [Doc("The permission bits of the file, such as 0400, which is 256 in JSON; the volume's defaultMode if unset.")]
    [JsonPropertyName("mode"), Field(3)]
    public int? Mode { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("user"), Field(4)]
    public long? User { get; init; }
}

[Doc("A volume with a file for each key of a ConfigMap. The files follow changes of the ConfigMap, except in subPath mounts.")]
[ApiType("io.k8s.api.core.v1.ConfigMapVolumeSource")]
public sealed partial record ConfigMapVolumeSource : ApiRecord
{
    [Doc("The ConfigMap to read, which must be in the pod's namespace.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("Keys to show, and under which paths; all if none.")]
    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [Doc("The permission bits of files without a mode of their own; 0644 by default, which is 420 in JSON.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(3)]
    public int? DefaultMode { get; init; }

    [Doc("Whether the ConfigMap or its keys may be absent.")]
    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("defaultUser"), Field(5)]
    public long? DefaultUser { get; init; }
}

[Doc("Adds the keys of a ConfigMap to a projected volume, as files.")]
[ApiType("io.k8s.api.core.v1.ConfigMapProjection")]
public sealed partial record ConfigMapProjection : ApiRecord
{
    [Doc("The ConfigMap to read, which must be in the pod's namespace.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("The keys to include, and the path of each. If unset, every key becomes a file of the same name.")]
    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [Doc("If true, the pod starts even if the ConfigMap or a listed key does not exist.")]
    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[Doc("A volume in memory with a file for each key of a Secret. The files follow changes of the Secret, except in subPath mounts.")]
[ApiType("io.k8s.api.core.v1.SecretVolumeSource")]
public sealed partial record SecretVolumeSource : ApiRecord
{
    [Doc("The Secret to read, which must be in the pod's namespace.")]
    [JsonPropertyName("secretName"), Field(1)]
    public string? SecretName { get; init; }

    [Doc("Keys to show, and under which paths; all if none.")]
    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [Doc("The permission bits of files without a mode of their own; 0644 by default, which is 420 in JSON.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(3)]
    public int? DefaultMode { get; init; }

    [Doc("Whether the Secret or its keys may be absent.")]
    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("defaultUser"), Field(5)]
    public long? DefaultUser { get; init; }
}

[Doc("Adds the keys of a Secret to a projected volume, as files.")]
[ApiType("io.k8s.api.core.v1.SecretProjection")]
public sealed partial record SecretProjection : ApiRecord
{
    [Doc("The Secret to read, which must be in the pod's namespace.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("The keys to include, and the path of each. If unset, every key becomes a file of the same name.")]
    [JsonPropertyName("items"), Field(2, List = "atomic")]
    public IReadOnlyList<KeyToPath>? Items { get; init; }

    [Doc("If true, the pod starts even if the Secret or a listed key does not exist.")]
    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[Doc("A volume whose files tell a container about its own pod, such as its labels or limits.")]
[ApiType("io.k8s.api.core.v1.DownwardAPIVolumeSource")]
public sealed partial record DownwardAPIVolumeSource : ApiRecord
{
    [Doc("The files to create, each with the field or resource that it contains.")]
    [JsonPropertyName("items"), Field(1, List = "atomic")]
    public IReadOnlyList<DownwardAPIVolumeFile>? Items { get; init; }

    [Doc("The permission bits of files without a mode of their own; 0644 by default, which is 420 in JSON.")]
    [Default("420")]
    [JsonPropertyName("defaultMode"), Field(2)]
    public int? DefaultMode { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("defaultUser"), Field(3)]
    public long? DefaultUser { get; init; }
}

[Doc("Adds files with the pod's own fields to a projected volume.")]
[ApiType("io.k8s.api.core.v1.DownwardAPIProjection")]
public sealed partial record DownwardAPIProjection : ApiRecord
{
    [Doc("The files to create, each with the field or resource that it contains.")]
    [JsonPropertyName("items"), Field(1, List = "atomic")]
    public IReadOnlyList<DownwardAPIVolumeFile>? Items { get; init; }
}

[Doc("A file that contains a field of the pod, or a request or limit of a container.")]
[ApiType("io.k8s.api.core.v1.DownwardAPIVolumeFile")]
public sealed partial record DownwardAPIVolumeFile : ApiRecord
{
    [Doc("The path of the file, relative to the root of the volume and without '..'.")]
    [JsonPropertyName("path"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Path { get => field ?? ""; init; }

    [Doc("The field of the pod to write: its name, namespace, uid, labels or annotations.")]
    [JsonPropertyName("fieldRef"), Field(2)]
    public ObjectFieldSelector? FieldRef { get; init; }

    [Doc("The request or limit of a container to write, such as limits.memory.")]
    [JsonPropertyName("resourceFieldRef"), Field(3)]
    public ResourceFieldSelector? ResourceFieldRef { get; init; }

    [Doc("The permission bits of the file, such as 0400, which is 256 in JSON; the volume's defaultMode if unset.")]
    [JsonPropertyName("mode"), Field(4)]
    public int? Mode { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("user"), Field(5)]
    public long? User { get; init; }
}

[Doc("Adds a short-lived token of the pod's service account to a projected volume.")]
[ApiType("io.k8s.api.core.v1.ServiceAccountTokenProjection")]
public sealed partial record ServiceAccountTokenProjection : ApiRecord
{
    [Doc("Whom the token is meant for.")]
    [JsonPropertyName("audience"), Field(1)]
    public string? Audience { get; init; }

    [Doc("Seconds for which the token is valid: at least 600, and 3600 by default. The kubelet replaces it before it expires.")]
    [Default("3600")]
    [JsonPropertyName("expirationSeconds"), Field(2)]
    public long? ExpirationSeconds { get; init; }

    [Doc("File name of the token.")]
    [JsonPropertyName("path"), Field(3, Required = true, Zero = Zero.Implied)]
    public string Path { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("user"), Field(4)]
    public long? User { get; init; }
}

[Doc("Adds a PEM file with trusted authorities to a projected volume, from ClusterTrustBundles chosen by name or by signer.")]
[ApiType("io.k8s.api.core.v1.ClusterTrustBundleProjection")]
public sealed partial record ClusterTrustBundleProjection : ApiRecord
{
    [Doc("The one ClusterTrustBundle to use. Set either this or signerName.")]
    [JsonPropertyName("name"), Field(1, Zero = Zero.Kept)]
    public string? Name { get; init; }

    [Doc("Combines the bundles of this signer that match labelSelector. Set either this or name.")]
    [JsonPropertyName("signerName"), Field(2, Zero = Zero.Kept)]
    public string? SignerName { get; init; }

    [Doc("Chooses among the signer's bundles: {} for all, and none if unset.")]
    [JsonPropertyName("labelSelector"), Field(3)]
    public LabelSelector? LabelSelector { get; init; }

    [Doc("The path of the PEM file, relative to the root of the volume.")]
    [JsonPropertyName("path"), Field(4, Required = true)]
    public string Path { get => field ?? ""; init; }

    [Doc("If true, the pod starts even if no bundle is found.")]
    [JsonPropertyName("optional"), Field(5)]
    public bool? Optional { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("user"), Field(6)]
    public long? User { get; init; }
}

[Doc("Adds a private key and a certificate to a projected volume. The pod starts only after a signer has issued the certificate.")]
[ApiType("io.k8s.api.core.v1.PodCertificateProjection")]
public sealed partial record PodCertificateProjection : ApiRecord
{
    [Doc("The signer that is asked for the certificate, such as example.com/workloads.")]
    [JsonPropertyName("signerName"), Field(1, Required = true)]
    public string SignerName { get => field ?? ""; init; }

    [Doc("The algorithm of the private key: RSA3072, RSA4096, ECDSAP256, ECDSAP384, ECDSAP521 or ED25519.")]
    [JsonPropertyName("keyType"), Field(2, Required = true)]
    public string KeyType { get => field ?? ""; init; }

    [Doc("The longest lifetime that the signer may give the certificate, in seconds: from one hour to 91 days, and one day by default.")]
    [JsonPropertyName("maxExpirationSeconds"), Field(3)]
    public int? MaxExpirationSeconds { get; init; }

    [Doc("The path of one PEM file with both the key and the certificates, so that a reader always gets a matching pair.")]
    [JsonPropertyName("credentialBundlePath"), Field(4)]
    public string? CredentialBundlePath { get; init; }

    [Doc("The path of a file with only the private key. During a renewal it can briefly mismatch the certificate file.")]
    [JsonPropertyName("keyPath"), Field(5)]
    public string? KeyPath { get; init; }

    [Doc("The path of a file with only the certificates. During a renewal it can briefly mismatch the key file.")]
    [JsonPropertyName("certificateChainPath"), Field(6)]
    public string? CertificateChainPath { get; init; }

    [Doc("Extra settings for the signer, which defines their meaning. Each key needs a domain prefix.")]
    [JsonPropertyName("userAnnotations"), Field(7)]
    public IReadOnlyDictionary<string, string>? UserAnnotations { get; init; }

    [Doc("Belongs to the feature gate AtomicWriteVolumeUserFields, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("user"), Field(8)]
    public long? User { get; init; }
}
