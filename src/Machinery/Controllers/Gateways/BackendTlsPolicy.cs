using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>The kind <c>BackendTLSPolicy</c>: how the gateway verifies the certificates of a Service.</summary>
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

    [JsonPropertyName("status")]
    public PolicyStatus? Status { get; init; }
}

public sealed partial record BackendTlsPolicySpec : ApiRecord
{
    [JsonPropertyName("targetRefs")]
    public IReadOnlyList<PolicyTarget> TargetRefs { get => field ?? []; init; }

    [JsonPropertyName("validation")]
    public BackendValidation? Validation { get; init; }
}

/// <summary>An object in the namespace of the policy. For a Service, the section is the name of a port.</summary>
public sealed partial record PolicyTarget : ApiRecord
{
    [JsonPropertyName("group")]
    public string Group { get => field ?? ""; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("name")]
    public string? Name { get; init; }

    [JsonPropertyName("sectionName")]
    public string? SectionName { get; init; }
}

public sealed partial record BackendValidation : ApiRecord
{
    [JsonPropertyName("hostname")]
    public string Hostname { get => field ?? ""; init; }

    [JsonPropertyName("caCertificateRefs")]
    public IReadOnlyList<ObjectRef> CaCertificateRefs { get => field ?? []; init; }

    [JsonPropertyName("wellKnownCACertificates")]
    public string? WellKnownCACertificates { get; init; }

    [JsonPropertyName("subjectAltNames")]
    public IReadOnlyList<AlternativeName> SubjectAltNames { get => field ?? []; init; }
}

public sealed partial record AlternativeName : ApiRecord
{
    [JsonPropertyName("type")]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("hostname")]
    public string? Hostname { get; init; }

    [JsonPropertyName("uri")]
    public string? Uri { get; init; }
}

public sealed partial record PolicyStatus : ApiRecord
{
    [JsonPropertyName("ancestors")]
    public IReadOnlyList<AncestorStatus> Ancestors { get => field ?? []; init; }
}

public sealed partial record AncestorStatus : ApiRecord
{
    [JsonPropertyName("ancestorRef")]
    public ParentRef? AncestorRef { get; init; }

    [JsonPropertyName("controllerName")]
    public string ControllerName { get => field ?? ""; init; }

    [JsonPropertyName("conditions")]
    public IReadOnlyList<Condition> Conditions { get => field ?? []; init; }
}
