using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>The TLS settings that apply to a whole Gateway.</summary>
public sealed partial record GatewayTls : ApiRecord
{
    [JsonPropertyName("frontend")]
    public FrontendTls? Frontend { get; init; }

    [JsonPropertyName("backend")]
    public GatewayBackendTls? Backend { get; init; }
}

public sealed partial record GatewayBackendTls : ApiRecord
{
    [JsonPropertyName("clientCertificateRef")]
    public ObjectRef? ClientCertificateRef { get; init; }
}

public sealed partial record FrontendTls : ApiRecord
{
    [JsonPropertyName("default")]
    public PortTls? Default { get; init; }

    [JsonPropertyName("perPort")]
    public IReadOnlyList<PortTlsOverride> PerPort { get => field ?? []; init; }
}

public sealed partial record PortTlsOverride : ApiRecord
{
    [JsonPropertyName("port")]
    public int Port { get; init; }

    [JsonPropertyName("tls")]
    public PortTls? Tls { get; init; }
}

public sealed partial record PortTls : ApiRecord
{
    [JsonPropertyName("validation")]
    public FrontendValidation? Validation { get; init; }
}

/// <summary>The authorities that must have signed the certificates of clients.</summary>
public sealed partial record FrontendValidation : ApiRecord
{
    [JsonPropertyName("caCertificateRefs")]
    public IReadOnlyList<ObjectRef> CaCertificateRefs { get => field ?? []; init; }

    [JsonPropertyName("mode")]
    public string? Mode { get; init; }
}
