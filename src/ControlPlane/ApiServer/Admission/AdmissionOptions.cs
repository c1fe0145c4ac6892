using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>The admission flags. All plugins but <see cref="OwnerPermissions"/> and <see cref="EventRateLimit"/> are enabled by default;
/// unknown names are refused.</summary>
public sealed record AdmissionOptions
{
    [Flag("enable-admission-plugins", "Admission plugins to enable in addition to the default ones.")]
    public string[] Enabled { get; init; } = [];

    [Flag("disable-admission-plugins", "Admission plugins to disable, although they are enabled by default.")]
    public string[] Disabled { get; init; } = [];

    [Flag("admission-control-config-file",
        "File with the admission control configuration: the settings of PodSecurity, EventRateLimit and ResourceQuota, "
        + "credentials for webhooks, and folders with policies and webhooks.")]
    public string ConfigFile { get; init; } = "";

    [Flag("default-not-ready-toleration-seconds",
        "The tolerationSeconds of the toleration for notReady:NoExecute that is added to every pod that does not have one.")]
    public long NotReadyTolerationSeconds { get; init; } = DefaultTolerationSeconds.Seconds;

    [Flag("default-unreachable-toleration-seconds",
        "The tolerationSeconds of the toleration for unreachable:NoExecute that is added to every pod that does not have one.")]
    public long UnreachableTolerationSeconds { get; init; } = DefaultTolerationSeconds.Seconds;
}
