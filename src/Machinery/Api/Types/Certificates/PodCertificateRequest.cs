using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Certificates;

[Doc("A kubelet's request for the certificate of a pod's podCertificate volume.")]
[ApiType("io.k8s.api.certificates.v1.PodCertificateRequest")]
[ApiKind("certificates.k8s.io", "v1", "PodCertificateRequest")]
public sealed partial record PodCertificateRequest : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pod, the signer and the public key. Immutable.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public PodCertificateRequestSpec? Spec { get; init; }

    [Doc("The signer's answer.")]
    [JsonPropertyName("status"), Field(3)]
    public PodCertificateRequestStatus? Status { get; init; }
}

[Doc("The pod that a certificate is for, the signer, and the public key.")]
[ApiType("io.k8s.api.certificates.v1.PodCertificateRequestSpec")]
public sealed partial record PodCertificateRequestSpec : ApiRecord
{
    [Doc("The signer that is to issue the certificate, such as example.com/name.")]
    [JsonPropertyName("signerName"), Field(1, Required = true)]
    public string SignerName { get => field ?? ""; init; }

    [Doc("The pod that gets the certificate.")]
    [JsonPropertyName("podName"), Field(2, Required = true)]
    public string PodName { get => field ?? ""; init; }

    [Doc("The UID of that pod.")]
    [JsonPropertyName("podUID"), Field(3, Required = true)]
    public string PodUid { get => field ?? ""; init; }

    [Doc("The service account of the pod.")]
    [JsonPropertyName("serviceAccountName"), Field(4, Required = true)]
    public string ServiceAccountName { get => field ?? ""; init; }

    [Doc("The UID of that service account.")]
    [JsonPropertyName("serviceAccountUID"), Field(5, Required = true)]
    public string ServiceAccountUid { get => field ?? ""; init; }

    [Doc("The node of the pod.")]
    [JsonPropertyName("nodeName"), Field(6, Required = true)]
    public string NodeName { get => field ?? ""; init; }

    [Doc("The UID of that node.")]
    [JsonPropertyName("nodeUID"), Field(7, Required = true)]
    public string NodeUid { get => field ?? ""; init; }

    [Doc("The longest lifetime that the certificate may have: from an hour to 91 days, and a day by default.")]
    [Default("86400")]
    [JsonPropertyName("maxExpirationSeconds"), Field(8)]
    public int? MaxExpirationSeconds { get; init; }

    [Doc("The userAnnotations of the volume, which nobody has checked.")]
    [JsonPropertyName("unverifiedUserAnnotations"), Field(11)]
    public IReadOnlyDictionary<string, string>? UnverifiedUserAnnotations { get; init; }

    [Doc("A PKCS #10 request in DER. Only its public key and its signature matter.")]
    [JsonPropertyName("stubPKCS10Request"), Field(12, Required = true)]
    public byte[]? StubPkcs10Request { get; init; }
}

[Doc("The answer of the signer, which cannot change once it is given.")]
[ApiType("io.k8s.api.certificates.v1.PodCertificateRequestStatus")]
public sealed partial record PodCertificateRequestStatus : ApiRecord
{
    [Doc("One condition of the type Issued, Denied or Failed.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }

    [Doc("The certificate in PEM, followed by its intermediate certificates.")]
    [JsonPropertyName("certificateChain"), Field(2)]
    public string? CertificateChain { get; init; }

    [Doc("When the certificate becomes valid.")]
    [JsonPropertyName("notBefore"), Field(4)]
    public Time? NotBefore { get; init; }

    [Doc("When the kubelet should request the next certificate.")]
    [JsonPropertyName("beginRefreshAt"), Field(5)]
    public Time? BeginRefreshAt { get; init; }

    [Doc("When the certificate expires.")]
    [JsonPropertyName("notAfter"), Field(6)]
    public Time? NotAfter { get; init; }
}

[ApiType("io.k8s.api.certificates.v1.PodCertificateRequestList")]
[ApiKind("certificates.k8s.io", "v1", "PodCertificateRequestList")]
public sealed partial record PodCertificateRequestList : ApiRecord, IKubeList<PodCertificateRequest>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<PodCertificateRequest> Items { get => field ?? []; init; }
}
