using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

/// <summary>The configuration file of the provider <c>local</c>, in YAML.</summary>
public sealed record LocalCloudConfig
{
    /// <summary>Larger pools are not needed, and each address takes memory.</summary>
    private const int LongestSuffix = 16;

    /// <summary>Networks whose addresses are given to load balancers. All nodes must answer for them on the network of the
    /// clients.</summary>
    public IReadOnlyList<string> LoadBalancerAddresses { get => field ?? []; init; }

    /// <summary>Whether load balancers get the addresses of the nodes, if there are no <see cref="LoadBalancerAddresses"/>.</summary>
    public bool LoadBalancersOnNodes { get; init; }

    /// <summary>The machines of this cloud. Null if it does not manage nodes.</summary>
    public IReadOnlyList<LocalInstance>? Instances { get; init; }

    [JsonIgnore]
    public IReadOnlyList<IPNetwork> Networks => [.. LoadBalancerAddresses.Select(IPNetwork.Parse)];

    /// <exception cref="CloudException">The file cannot be read, or its content is invalid.</exception>
    public static LocalCloudConfig Read(string file)
    {
        try
        {
            var config = JsonSerializer.Deserialize(YamlDocuments.ToJson(File.ReadAllBytes(file)), LocalCloudJson.Default.LocalCloudConfig)
                ?? new LocalCloudConfig();
            var wrong = config.LoadBalancerAddresses.FirstOrDefault(a => !IsPool(a));
            return wrong is null
                ? config
                : throw new CloudException($"{file}: loadBalancerAddresses: \"{wrong}\" is not an IPv4 network of at most /16");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DecodeException or JsonException)
        {
            throw new CloudException($"{file}: {e.Message}", e);
        }
    }

    private static bool IsPool(string text) => IPNetwork.TryParse(text, out var network)
        && network.BaseAddress.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork && 32 - network.PrefixLength <= LongestSuffix;
}

/// <param name="Name">The name of the node that runs on it.</param>
public sealed record LocalInstance(string Name, string? Type = null, string? Zone = null, string? Region = null, bool ShutDown = false);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LocalCloudConfig))]
internal sealed partial class LocalCloudJson : JsonSerializerContext;
