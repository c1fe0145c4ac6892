using System.Text.Json.Serialization;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The kind <c>BackendTLSPolicy</c>, as far as it tells its targets. The gateway cannot verify the certificate of a backend, so
/// HTTPRoutes do not reach these targets.</summary>
public sealed partial record BackendTlsPolicy : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec")]
    public BackendTlsPolicySpec? Spec { get; init; }

    internal bool AppliesTo(Backend backend) => (Spec?.TargetRefs ?? [])
        .Where(target => target.Kind == "Service" && $"{Metadata?.Namespace}/{target.Name}" == backend.Service)
        .Any(target => string.IsNullOrEmpty(target.SectionName) || target.SectionName == backend.PortName);
}

public sealed partial record BackendTlsPolicySpec : ApiRecord
{
    [JsonPropertyName("targetRefs")]
    public IReadOnlyList<PolicyTarget> TargetRefs { get => field ?? []; init; }
}

/// <summary>An object in the namespace of the policy.</summary>
public sealed partial record PolicyTarget : ApiRecord
{
    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("name")]
    public string? Name { get; init; }

    /// <summary>For a Service, the name of a port.</summary>
    [JsonPropertyName("sectionName")]
    public string? SectionName { get; init; }
}
