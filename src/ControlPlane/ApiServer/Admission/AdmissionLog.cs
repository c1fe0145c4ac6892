using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Log messages of admission.</summary>
internal static partial class AdmissionLog
{
    [LoggerMessage(201, LogLevel.Warning, "{Resource} {Namespace}/{Name} written by {User} would violate PodSecurity {Violations}")]
    public static partial void PodSecurityViolated(ILogger log, string resource, string @namespace, string name, string user,
        string violations);

    [LoggerMessage(202, LogLevel.Warning, "Failed calling webhook, failing open {Webhook}: {Reason}")]
    public static partial void WebhookIgnored(ILogger log, string webhook, string reason);

    [LoggerMessage(203, LogLevel.Information,
        "webhook {Webhook} annotates {Resource} {Namespace}/{Name} written by {User}: {Annotations}")]
    public static partial void WebhookAnnotated(ILogger log, string webhook, string resource, string @namespace, string name, string user,
        string annotations);

    [LoggerMessage(204, LogLevel.Warning,
        "ignored a webhook's or policy's changes to {Fields} of {Resource} {Namespace}/{Name} in a request from {User}")]
    public static partial void MutationIgnored(ILogger log, string fields, string resource, string @namespace, string name, string user);

    [LoggerMessage(205, LogLevel.Warning,
        "{Plugin} is in both --enable-admission-plugins and --disable-admission-plugins, so it is disabled; remove it from one")]
    public static partial void EnabledAndDisabled(ILogger log, string plugin);
}
