using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>A webhook of a configuration, ready to be matched and called.</summary>
internal sealed class AdmissionWebhook(string configuration, IAdmissionWebhook settings, WebhookClients clients, ExpressionLimits limits)
{
    private const int DefaultTimeoutSeconds = 10;

    public string Configuration => configuration;

    public string Name => settings.Name;

    public IReadOnlyList<RuleWithOperations> Rules => settings.Rules ?? [];

    /// <summary>A rule for one version of a resource is for all of them.</summary>
    public bool MatchesOtherVersions => settings.MatchPolicy != "Exact";

    public bool IgnoresFailures => settings.FailurePolicy == "Ignore";

    public bool HasSideEffects => settings.SideEffects is not ("None" or "NoneOnDryRun");

    public bool IsRepeatable => settings is MutatingWebhook { ReinvocationPolicy: "IfNeeded" };

    public TimeSpan Timeout => TimeSpan.FromSeconds(settings.TimeoutSeconds ?? DefaultTimeoutSeconds);

    /// <summary>The version of AdmissionReview that it gets; null if the server knows none of those that it takes.</summary>
    public string? ReviewVersion { get; } = settings.AdmissionReviewVersions.FirstOrDefault(v => AdmissionReviews.Versions.Contains(v));

    public Selector Namespaces { get; } = Selector.From(settings.NamespaceSelector ?? new());

    public Selector Objects { get; } = Selector.From(settings.ObjectSelector ?? new());

    /// <summary>Null if there are none.</summary>
    public CompiledPolicy? Conditions { get; } =
        settings.MatchConditions is { Count: > 0 } conditions ? CompiledPolicy.Of(conditions, limits) : null;

    public WebhookClient Client { get; } = clients.For(settings.ClientConfig ?? new AdmissionClientConfig());
}
