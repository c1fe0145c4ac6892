using System.Text.Json.Serialization;
using MiniKube.ControlPlane.ApiServer.Configuration;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>The file of <c>--encryption-provider-config</c>.</summary>
internal sealed record EncryptionConfiguration : ConfigurationDocument
{
    public ResourceConfiguration[] Resources { get => field ?? []; init; }
}

internal sealed record ResourceConfiguration
{
    public string[] Resources { get => field ?? []; init; }

    public ProviderConfiguration[] Providers { get => field ?? []; init; }
}

/// <summary>Exactly one member is set.</summary>
internal sealed record ProviderConfiguration(
    KeysConfiguration? Aesgcm, KeysConfiguration? Aescbc, KeysConfiguration? Secretbox, IdentityConfiguration? Identity,
    KmsConfiguration? Kms);

internal sealed record KeysConfiguration(KeyConfiguration[]? Keys);

internal sealed record KeyConfiguration(string Name = "", string Secret = "")
{
    public override string ToString() => Name;
}

internal sealed record IdentityConfiguration;

internal sealed record KmsConfiguration(string ApiVersion = "v1", string Name = "", string Endpoint = "", string Timeout = "3s");

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(EncryptionConfiguration))]
internal sealed partial class EncryptionJson : JsonSerializerContext;
