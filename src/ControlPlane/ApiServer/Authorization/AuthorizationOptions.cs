using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>The authorization flags.</summary>
public sealed record AuthorizationOptions
{
    public const string Node = "Node";
    public const string Rbac = "RBAC";
    public const string AlwaysAllow = "AlwaysAllow";
    public const string AlwaysDeny = "AlwaysDeny";
    public const string Webhook = "Webhook";

    /// <summary>One instance, so that options without the flag are equal.</summary>
    private static readonly string[] DefaultModes = [Node, Rbac];

    [Flag("authorization-mode",
        "Ordered list of plug-ins to do authorization on the secure port: AlwaysAllow, AlwaysDeny, Webhook, RBAC, Node.")]
    public string[] Modes { get; init; } = DefaultModes;

    [Flag("authorization-config",
        "File with Authorization Configuration to configure the authorizer chain. This flag is mutually exclusive with the other --authorization-mode and --authorization-webhook-* flags.")]
    public string ConfigFile { get; init; } = "";

    [Flag("authorization-webhook-config-file",
        "File with webhook configuration in kubeconfig format, used with --authorization-mode=Webhook. The API server will query the remote service to determine access on the API server's secure port.")]
    public string WebhookConfigFile { get; init; } = "";

    [Flag("authorization-webhook-version",
        "The API version of the authorization.k8s.io SubjectAccessReview to send to and expect from the webhook.")]
    public string WebhookVersion { get; init; } = "v1beta1";

    [Flag("authorization-webhook-cache-authorized-ttl", "The duration to cache 'authorized' responses from the webhook authorizer.")]
    public TimeSpan WebhookAuthorizedTtl { get; init; } = TimeSpan.FromMinutes(5);

    [Flag("authorization-webhook-cache-unauthorized-ttl", "The duration to cache 'unauthorized' responses from the webhook authorizer.")]
    public TimeSpan WebhookUnauthorizedTtl { get; init; } = TimeSpan.FromSeconds(30);

    [Flag("authorization-always-allow-paths",
        "A list of HTTP paths to skip during authorization, i.e. these are authorized without contacting the authorizers. A trailing * matches any suffix.")]
    public string[] AlwaysAllowPaths { get; init; } =
        ["/healthz", "/healthz/*", "/readyz", "/readyz/*", "/livez", "/livez/*", "/version", "/version/"];
}
