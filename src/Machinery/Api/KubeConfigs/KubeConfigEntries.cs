using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.KubeConfigs;

/// <summary>An entry of <c>contexts</c>. In all entries, an empty text means the same as none.</summary>
public sealed record KubeConfigContext(string? Cluster = null, string? User = null, string? Namespace = null);

/// <summary>An entry of <c>clusters</c>. Members that end in <c>Data</c> are base64, and take precedence over their files.</summary>
public sealed record KubeConfigCluster
{
    public string? Server { get; init; }

    public string? TlsServerName { get; init; }

    public bool? InsecureSkipTlsVerify { get; init; }

    public string? CertificateAuthority { get; init; }

    public string? CertificateAuthorityData { get; init; }

    public string? ProxyUrl { get; init; }

    public bool? DisableCompression { get; init; }

    public IReadOnlyList<KubeConfigExtension>? Extensions { get; init; }
}

public sealed record KubeConfigExtension(string? Name, JsonElement? Extension);

/// <summary>An entry of <c>users</c>.</summary>
public sealed record KubeConfigUser
{
    public string? ClientCertificate { get; init; }

    public string? ClientCertificateData { get; init; }

    public string? ClientKey { get; init; }

    public string? ClientKeyData { get; init; }

    public string? Token { get; init; }

    [JsonPropertyName("tokenFile")]
    public string? TokenFile { get; init; }

    [JsonPropertyName("as")]
    public string? AsUser { get; init; }

    public string? AsUid { get; init; }

    public IReadOnlyList<string>? AsGroups { get; init; }

    public IReadOnlyDictionary<string, IReadOnlyList<string>>? AsUserExtra { get; init; }

    public string? Username { get; init; }

    public string? Password { get; init; }

    public KubeConfigAuthProvider? AuthProvider { get; init; }

    public KubeConfigExec? Exec { get; init; }
}

public sealed record KubeConfigAuthProvider(string? Name, IReadOnlyDictionary<string, string>? Config);

/// <summary>A program that prints credentials.</summary>
public sealed record KubeConfigExec
{
    public string? Command { get; init; }

    public IReadOnlyList<string>? Args { get; init; }

    public IReadOnlyList<KubeConfigVariable>? Env { get; init; }

    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("installHint")]
    public string? InstallHint { get; init; }

    [JsonPropertyName("provideClusterInfo")]
    public bool? ProvideClusterInfo { get; init; }

    [JsonPropertyName("interactiveMode")]
    public string? InteractiveMode { get; init; }
}

public sealed record KubeConfigVariable(string? Name, string? Value);

/// <summary>The names and types of the entries' members.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.KebabCaseLower,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(KubeConfigContext))]
[JsonSerializable(typeof(KubeConfigCluster))]
[JsonSerializable(typeof(KubeConfigUser))]
public sealed partial class KubeConfigJson : JsonSerializerContext;
