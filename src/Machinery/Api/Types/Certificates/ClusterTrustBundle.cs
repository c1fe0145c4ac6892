using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Certificates;

[Doc("Certificate authorities that pods can mount, and that every service account can read.")]
[ApiType("io.k8s.api.certificates.v1.ClusterTrustBundle")]
[ApiKind("certificates.k8s.io", "v1", "ClusterTrustBundle")]
public sealed partial record ClusterTrustBundle : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The authorities, and the signer that they belong to.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public ClusterTrustBundleSpec? Spec { get; init; }
}

[Doc("The authorities of a bundle, and the signer that they belong to.")]
[ApiType("io.k8s.api.certificates.v1.ClusterTrustBundleSpec")]
public sealed partial record ClusterTrustBundleSpec : ApiRecord
{
    [Doc("The signer, such as example.com/name. The bundle's name must then begin with example.com:name:. Immutable.")]
    [JsonPropertyName("signerName"), Field(1)]
    public string? SignerName { get; init; }

    [Doc("One or more CA certificates in PEM.")]
    [JsonPropertyName("trustBundle"), Field(2, Required = true)]
    public string TrustBundle { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.certificates.v1.ClusterTrustBundleList")]
[ApiKind("certificates.k8s.io", "v1", "ClusterTrustBundleList")]
public sealed partial record ClusterTrustBundleList : ApiRecord, IKubeList<ClusterTrustBundle>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ClusterTrustBundle> Items { get => field ?? []; init; }
}
