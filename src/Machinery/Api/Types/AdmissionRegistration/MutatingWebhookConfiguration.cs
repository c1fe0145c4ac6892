using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

[Doc("Webhooks that may change objects before they are stored.")]
[ApiType("io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration")]
[ApiKind("admissionregistration.k8s.io", "v1", "MutatingWebhookConfiguration")]
public sealed partial record MutatingWebhookConfiguration : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The webhooks to call, one after the other; each sees the changes of those before it.")]
    [JsonPropertyName("webhooks"), Field(2, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<MutatingWebhook>? Webhooks { get; init; }
}

[Doc("An HTTPS endpoint that the API server calls during admission, and that can change the object or refuse the request.")]
[ApiType("io.k8s.api.admissionregistration.v1.MutatingWebhook")]
public sealed partial record MutatingWebhook : ApiRecord, IAdmissionWebhook
{
    [Doc("A domain name with at least three parts.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Where the webhook is, and how its certificate is verified.")]
    [JsonPropertyName("clientConfig"), Field(2, Required = true, Zero = Zero.Implied)]
    public AdmissionClientConfig? ClientConfig { get; init; }

    [Doc("The requests that the webhook is called for. One of the rules has to match.")]
    [JsonPropertyName("rules"), Field(3, List = "atomic")]
    public IReadOnlyList<RuleWithOperations>? Rules { get; init; }

    [Doc("What happens to a request if the webhook cannot be called: Fail (the default) refuses it, and Ignore lets it go on.")]
    [Default("\"Fail\""), Enum("Fail", "Ignore")]
    [JsonPropertyName("failurePolicy"), Field(4, Zero = Zero.Kept)]
    public string? FailurePolicy { get; init; }

    [Doc("Calls the webhook only for objects in namespaces with these labels; empty for all.")]
    [Default("{}")]
    [JsonPropertyName("namespaceSelector"), Field(5)]
    public LabelSelector? NamespaceSelector { get; init; }

    [Doc("None, or NoneOnDryRun if the webhook changes something itself, except for dry runs.")]
    [JsonPropertyName("sideEffects"), Field(6, Required = true, Zero = Zero.Kept)]
    public string? SideEffects { get; init; }

    [Doc("How long the webhook may take: 1 to 30 seconds.")]
    [Default("10")]
    [JsonPropertyName("timeoutSeconds"), Field(7)]
    public int? TimeoutSeconds { get; init; }

    [Doc("The versions of AdmissionReview that the webhook understands. The first one that the server knows is used.")]
    [JsonPropertyName("admissionReviewVersions"), Field(8, Required = true, List = "atomic")]
    public IReadOnlyList<string> AdmissionReviewVersions { get => field ?? []; init; }

    [Doc("Whether a rule for one version of a resource is for all of them.")]
    [Default("\"Equivalent\""), Enum("Equivalent", "Exact")]
    [JsonPropertyName("matchPolicy"), Field(9, Zero = Zero.Kept)]
    public string? MatchPolicy { get; init; }

    [Doc("Whether the webhook is called again if a later one changes the object.")]
    [Default("\"Never\""), Enum("IfNeeded", "Never")]
    [JsonPropertyName("reinvocationPolicy"), Field(10, Zero = Zero.Kept)]
    public string? ReinvocationPolicy { get; init; }

    [Doc("The labels of the object, before or after the change.")]
    [Default("{}")]
    [JsonPropertyName("objectSelector"), Field(11)]
    public LabelSelector? ObjectSelector { get; init; }

    [Doc("Further conditions for a request. Each has to be true.")]
    [JsonPropertyName("matchConditions"), Field(12, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<MatchCondition>? MatchConditions { get; init; }
}

[ApiType("io.k8s.api.admissionregistration.v1.MutatingWebhookConfigurationList")]
[ApiKind("admissionregistration.k8s.io", "v1", "MutatingWebhookConfigurationList")]
public sealed partial record MutatingWebhookConfigurationList : ApiRecord, IKubeList<MutatingWebhookConfiguration>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<MutatingWebhookConfiguration> Items { get => field ?? []; init; }
}
