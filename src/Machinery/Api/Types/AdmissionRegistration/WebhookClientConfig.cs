using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

/// <summary>Where a webhook is called. Two groups have types of their own for it, with the same members.</summary>
public interface IWebhookClientConfig
{
    string? Url { get; }

    IWebhookService? Service { get; }

    /// <summary>PEM. The authorities that may have issued the webhook's certificate; null for those of the machine.</summary>
    byte[]? CaBundle { get; }
}

public interface IWebhookService
{
    string Namespace { get; }

    string Name { get; }

    string? Path { get; }

    int? Port { get; }
}

[Doc("How the API server reaches an admission webhook: through a Service or at a URL.")]
[ApiType("io.k8s.api.admissionregistration.v1.WebhookClientConfig")]
public sealed partial record AdmissionClientConfig : ApiRecord, IWebhookClientConfig
{
    [Doc("The Service with the webhook. It has to serve HTTPS with a certificate for NAME.NAMESPACE.svc.")]
    [JsonPropertyName("service"), Field(1)]
    public AdmissionServiceReference? Service { get; init; }

    [Doc("The authorities, in PEM, that may have issued the certificate of the webhook.")]
    [JsonPropertyName("caBundle"), Field(2)]
    public byte[]? CaBundle { get; init; }

    [Doc("The address of a webhook that is not a Service: https://HOST:PORT/PATH.")]
    [JsonPropertyName("url"), Field(3, Zero = Zero.Kept)]
    public string? Url { get; init; }

    IWebhookService? IWebhookClientConfig.Service => Service;
}

[Doc("The Service in front of an admission webhook.")]
[ApiType("io.k8s.api.admissionregistration.v1.ServiceReference")]
public sealed partial record AdmissionServiceReference : ApiRecord, IWebhookService
{
    [Doc("The namespace that the webhook's Service is in.")]
    [JsonPropertyName("namespace"), Field(1, Required = true)]
    public string Namespace { get => field ?? ""; init; }

    [Doc("The Service that receives the calls.")]
    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The URL path that the calls are sent to, such as /webhook.")]
    [JsonPropertyName("path"), Field(3, Zero = Zero.Kept)]
    public string? Path { get; init; }

    [Doc("The port of the Service to call; 443 by default.")]
    [Default("443")]
    [JsonPropertyName("port"), Field(4)]
    public int? Port { get; init; }
}
