using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

[Doc("How the API server turns a custom resource of one version into another version.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion")]
public sealed partial record CustomResourceConversion : ApiRecord
{
    [Doc("None changes only apiVersion; Webhook calls a service.")]
    [JsonPropertyName("strategy"), Field(1, Required = true)]
    public string Strategy { get => field ?? ""; init; }

    [Doc("The webhook that converts objects; required if strategy is Webhook.")]
    [JsonPropertyName("webhook"), Field(2)]
    public WebhookConversion? Webhook { get; init; }
}

[Doc("A webhook that converts custom resources between versions.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion")]
public sealed partial record WebhookConversion : ApiRecord
{
    [Doc("Where the webhook is, and how its certificate is verified.")]
    [JsonPropertyName("clientConfig"), Field(2)]
    public WebhookClientConfig? ClientConfig { get; init; }

    [Doc("The versions of ConversionReview that the webhook understands, such as v1. The first one that the server knows is used.")]
    [JsonPropertyName("conversionReviewVersions"), Field(3, Required = true, List = "atomic")]
    public IReadOnlyList<string> ConversionReviewVersions { get => field ?? []; init; }
}

[Doc("How the API server reaches a conversion webhook: through a Service or at a URL.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig")]
public sealed partial record WebhookClientConfig : ApiRecord, IWebhookClientConfig
{
    [Doc("The Service of a webhook that runs in the cluster. Set either this or url.")]
    [JsonPropertyName("service"), Field(1)]
    public ServiceReference? Service { get; init; }

    [Doc("The authorities, in PEM, that may have issued the webhook's certificate; the system's authorities if unset.")]
    [JsonPropertyName("caBundle"), Field(2)]
    public byte[]? CaBundle { get; init; }

    [Doc("The address of a webhook that is not a Service, as https://HOST:PORT/PATH. Set either this or service.")]
    [JsonPropertyName("url"), Field(3)]
    public string? Url { get; init; }

    IWebhookService? IWebhookClientConfig.Service => Service;
}

[Doc("The Service in front of a conversion webhook.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference")]
public sealed partial record ServiceReference : ApiRecord, IWebhookService
{
    [Doc("The namespace that the webhook's Service is in.")]
    [JsonPropertyName("namespace"), Field(1, Required = true)]
    public string Namespace { get => field ?? ""; init; }

    [Doc("The Service that receives the calls.")]
    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The URL path that the calls are sent to, such as /webhook.")]
    [JsonPropertyName("path"), Field(3)]
    public string? Path { get; init; }

    [Doc("The port of the Service to call; 443 by default.")]
    [Default("443")]
    [JsonPropertyName("port"), Field(4)]
    public int? Port { get; init; }
}
