using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>A part of a spec of cert-manager. Its members are the fields that the stand-in honours.</summary>
internal abstract record SpecPart
{
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }

    /// <exception cref="NotReadyException">It has other fields.</exception>
    public void RequireSupported(string path)
    {
        if (Others is { Count: > 0 })
            throw NotReadyException.Unsupported(string.Join(", ", Others.Keys.Order(StringComparer.Ordinal).Select(k => $"{path}.{k}")));
    }
}

internal sealed record CertificateSpec : SpecPart
{
    public string SecretName { get; set; } = "";

    public SecretTemplate? SecretTemplate { get; set; }

    public IssuerReference IssuerRef { get; set; } = new("", null, null);

    public string? CommonName { get; set; }

    public SubjectSpec? Subject { get; set; }

    public string[]? DnsNames { get; set; }

    public string[]? IpAddresses { get; set; }

    public string[]? Uris { get; set; }

    public string[]? EmailAddresses { get; set; }

    public string? Duration { get; set; }

    public string? RenewBefore { get; set; }

    public int? RenewBeforePercentage { get; set; }

    public bool IsCA { get; set; }

    public string[]? Usages { get; set; }

    public KeySpec? PrivateKey { get; set; }

    /// <summary>Always met, because there are no CertificateRequests.</summary>
    public int? RevisionHistoryLimit { get; set; }
}

internal sealed record IssuerReference(string? Name, string? Kind, string? Group);

internal sealed record SecretTemplate : SpecPart
{
    public Dictionary<string, string>? Labels { get; set; }

    public Dictionary<string, string>? Annotations { get; set; }
}

internal sealed record SubjectSpec : SpecPart
{
    public string[]? Countries { get; set; }

    public string[]? Provinces { get; set; }

    public string[]? Localities { get; set; }

    public string[]? StreetAddresses { get; set; }

    public string[]? PostalCodes { get; set; }

    public string[]? Organizations { get; set; }

    public string[]? OrganizationalUnits { get; set; }

    public string? SerialNumber { get; set; }
}

internal sealed record KeySpec : SpecPart
{
    public string? Algorithm { get; set; }

    public int? Size { get; set; }

    public string? Encoding { get; set; }

    public string? RotationPolicy { get; set; }
}

internal sealed record IssuerSpec : SpecPart
{
    public SelfSignedSpec? SelfSigned { get; set; }

    public AuthoritySpec? Ca { get; set; }
}

internal sealed record SelfSignedSpec : SpecPart;

internal sealed record AuthoritySpec : SpecPart
{
    public string? SecretName { get; set; }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CertificateSpec))]
[JsonSerializable(typeof(IssuerSpec))]
[JsonSerializable(typeof(ManagedObject))]
[JsonSerializable(typeof(ReadyCondition))]
internal sealed partial class SpecJson : JsonSerializerContext;
