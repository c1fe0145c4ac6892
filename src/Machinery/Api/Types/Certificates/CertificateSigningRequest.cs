using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Certificates;

[Doc("A request for a certificate, which a signer issues once the request has been approved.")]
[ApiType("io.k8s.api.certificates.v1.CertificateSigningRequest")]
[ApiKind("certificates.k8s.io", "v1", "CertificateSigningRequest")]
public sealed partial record CertificateSigningRequest : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The request and who made it. Immutable.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public CertificateSigningRequestSpec? Spec { get; init; }

    [Doc("The decision and the certificate.")]
    [JsonPropertyName("status"), Field(3)]
    public CertificateSigningRequestStatus? Status { get; init; }
}

[Doc("The certificate that is requested, the signer that should issue it, and the user who asked.")]
[ApiType("io.k8s.api.certificates.v1.CertificateSigningRequestSpec")]
public sealed partial record CertificateSigningRequestSpec : ApiRecord
{
    [Doc("A PKCS #10 certificate signing request in PEM. In a manifest, it is encoded in base64 once more.")]
    [JsonPropertyName("request"), Field(1, Required = true)]
    public byte[]? Request { get; init; }

    [Doc("The user who created the request. Set by the API server.")]
    [JsonPropertyName("username"), Field(2)]
    public string? Username { get; init; }

    [Doc("The uid of the user who created the request. Set by the API server.")]
    [JsonPropertyName("uid"), Field(3)]
    public string? Uid { get; init; }

    [Doc("The groups of the user who created the request. Set by the API server.")]
    [JsonPropertyName("groups"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? Groups { get; init; }

    [Doc("What the key is to be used for, such as client auth, server auth or digital signature.")]
    [JsonPropertyName("usages"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? Usages { get; init; }

    [Doc("Further attributes of the user who created the request. Set by the API server.")]
    [JsonPropertyName("extra"), Field(6)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra { get; init; }

    [Doc("The signer, such as kubernetes.io/kube-apiserver-client.")]
    [JsonPropertyName("signerName"), Field(7, Required = true)]
    public string SignerName { get => field ?? ""; init; }

    [Doc("How long the certificate is to be valid. The signer may choose another duration. At least 600.")]
    [JsonPropertyName("expirationSeconds"), Field(8)]
    public int? ExpirationSeconds { get; init; }
}

[Doc("The approval or denial of a request, and the certificate once it is issued.")]
[ApiType("io.k8s.api.certificates.v1.CertificateSigningRequestStatus")]
public sealed partial record CertificateSigningRequestStatus : ApiRecord
{
    [Doc("Whether the request was approved or denied, or has failed.")]
    [JsonPropertyName("conditions"), Field(1, List = "map", Keys = ["type"])]
    public IReadOnlyList<CertificateSigningRequestCondition>? Conditions { get; init; }

    [Doc("The certificate in PEM, followed by its intermediate certificates.")]
    [JsonPropertyName("certificate"), Field(2)]
    public byte[]? Certificate { get; init; }
}

[Doc("A decision on a certificate signing request, or the signer's failure to issue it.")]
[ApiType("io.k8s.api.certificates.v1.CertificateSigningRequestCondition")]
public sealed partial record CertificateSigningRequestCondition : ApiRecord
{
    [Doc("Approved, Denied or Failed.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("reason"), Field(2)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(3)]
    public string? Message { get; init; }

    [JsonPropertyName("lastUpdateTime"), Field(4, Zero = Zero.Null)]
    public Time? LastUpdateTime { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(5, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [Doc("Always True for Approved, Denied and Failed; other types can also be False or Unknown.")]
    [JsonPropertyName("status"), Field(6, Required = true)]
    public string Status { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.certificates.v1.CertificateSigningRequestList")]
[ApiKind("certificates.k8s.io", "v1", "CertificateSigningRequestList")]
public sealed partial record CertificateSigningRequestList : ApiRecord, IKubeList<CertificateSigningRequest>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<CertificateSigningRequest> Items { get => field ?? []; init; }
}
