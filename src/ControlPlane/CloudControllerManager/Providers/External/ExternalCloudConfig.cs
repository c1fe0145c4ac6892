using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.External;

/// <summary>The configuration file of the provider <c>externalgrpc</c>, in YAML: where the provider's process listens.</summary>
public sealed record ExternalCloudConfig
{
    /// <summary><c>unix:///path</c> or <c>https://host:port</c>.</summary>
    public string Address { get => field ?? ""; init; }

    /// <summary>For https: the authorities of the provider's certificate.</summary>
    public string CaFile { get => field ?? ""; init; }

    /// <summary>For https: the certificate by which the provider recognizes this process.</summary>
    public string CertFile { get => field ?? ""; init; }

    public string KeyFile { get => field ?? ""; init; }

    [JsonIgnore]
    private bool IsTls => Address.StartsWith("https://", StringComparison.Ordinal);

    /// <exception cref="CloudException">The file cannot be read, or its content is invalid.</exception>
    public static ExternalCloudConfig Read(string file)
    {
        try
        {
            var json = YamlDocuments.ToJson(File.ReadAllBytes(file));
            var config = JsonSerializer.Deserialize(json, ExternalCloudJson.Default.ExternalCloudConfig)
                ?? new ExternalCloudConfig();
            return config.WhyInvalid() is { } why ? throw new CloudException($"{file}: {why}") : config;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DecodeException or JsonException)
        {
            throw new CloudException($"{file}: {e.Message}", e);
        }
    }

    public ChannelSettings Channel(TimeProvider time)
    {
        if (!IsTls) return new ChannelSettings();
        var (trust, certificate) = (new ReloadingTrust(CaFile, time), new ReloadingCertificate(CertFile, KeyFile, time));
        return new ChannelSettings { Tls = ClientTls.Options(() => trust.Current, () => certificate.Current) };
    }

    private string? WhyInvalid()
    {
        if (!Uri.TryCreate(Address, UriKind.Absolute, out _) || !(IsTls || Address.StartsWith("unix:///", StringComparison.Ordinal)))
            return $"address: \"{Address}\" is neither https://host:port nor unix:///path";
        string[] files = [CaFile, CertFile, KeyFile];
        if (!IsTls) return files.All(f => f.Length == 0) ? null : "caFile, certFile and keyFile may only be set for an address with https";
        return files.FirstOrDefault(f => !File.Exists(f)) is { } missing
            ? $"caFile, certFile and keyFile are required: \"{missing}\" does not exist"
            : null;
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(ExternalCloudConfig))]
internal sealed partial class ExternalCloudJson : JsonSerializerContext;
