using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion")]
public sealed partial record CustomResourceConversion : ApiRecord
{
    [Doc("None changes only apiVersion; Webhook calls a service.")]
    [JsonPropertyName("strategy"), Field(1, Required = true)]
    public string Strategy { get => field ?? ""; init; }

    [JsonPropertyName("webhook"), Field(2)]
    public WebhookConversion? Webhook { get; init; }
}

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion")]
public sealed partial record WebhookConversion : ApiRecord
{
    [JsonPropertyName("clientConfig"), Field(2)]
    public WebhookClientConfig? ClientConfig { get; init; }

    [JsonPropertyName("conversionReviewVersions"), Field(3, Required = true, List = "atomic")]
    public IReadOnlyList<string> ConversionReviewVersions { get => field ?? []; init; }
}

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig")]
public sealed partial record WebhookClientConfig : ApiRecord, IWebhookClientConfig
{
    [JsonPropertyName("service"), Field(1)]
    public ServiceReference? Service { get; init; }

    [JsonPropertyName("caBundle"), Field(2)]
    public byte[]? CaBundle { get; init; }

    [JsonPropertyName("url"), Field(3)]
    public string? Url { get; init; }

    IWebhookService? IWebhookClientConfig.Service => Service;
}

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference")]
public sealed partial record ServiceReference : ApiRecord, IWebhookService
{
    [JsonPropertyName("namespace"), Field(1, Required = true)]
    public string Namespace { get => field ?? ""; init; }

    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("path"), Field(3)]
    public string? Path { get; init; }

    [Default("443")]
    [JsonPropertyName("port"), Field(4)]
    public int? Port { get; init; }
}
