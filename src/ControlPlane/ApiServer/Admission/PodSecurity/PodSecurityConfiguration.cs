using System.Text.Json.Serialization;

namespace MiniKube.ControlPlane.ApiServer.Admission.PodSecurity;

/// <summary>
/// <c>PodSecurityConfiguration</c> of pod-security.admission.config.k8s.io/v1: the policy for namespaces without labels, and exemptions.
/// </summary>
public sealed record PodSecurityConfiguration
{
    public const string ApiGroup = "pod-security.admission.config.k8s.io";

    public string ApiVersion { get => field ?? ApiGroup + "/v1"; init; }

    public string Kind { get => field ?? nameof(PodSecurityConfiguration); init; }

    public PodSecurityDefaults Defaults { get => field ??= new(); init; }

    public PodSecurityExemptions Exemptions { get => field ??= new(); init; }

    [JsonIgnore]
    public SecurityPolicy Policy => field ??= Defaults.ToPolicy();

    /// <returns>Why a pod is not checked, or null.</returns>
    public string? Exemption(string ns, string user, string? runtimeClass) => Exemptions.Namespaces.Contains(ns) ? "namespace"
        : Exemptions.Usernames.Contains(user) ? "user"
        : ExemptsRuntimeClass(runtimeClass) ? "runtimeClass" : null;

    public bool ExemptsRuntimeClass(string? runtimeClass) =>
        !string.IsNullOrEmpty(runtimeClass) && Exemptions.RuntimeClasses.Contains(runtimeClass);
}

public sealed record PodSecurityDefaults
{
    public string Enforce { get => field ?? "privileged"; init; }

    [JsonPropertyName("enforce-version")]
    public string EnforceVersion { get => field ?? "latest"; init; }

    public string Audit { get => field ?? "privileged"; init; }

    [JsonPropertyName("audit-version")]
    public string AuditVersion { get => field ?? "latest"; init; }

    public string Warn { get => field ?? "privileged"; init; }

    [JsonPropertyName("warn-version")]
    public string WarnVersion { get => field ?? "latest"; init; }

    /// <exception cref="ArgumentException">A level or version does not exist.</exception>
    public SecurityPolicy ToPolicy() =>
        new(Parse("enforce", Enforce, EnforceVersion), Parse("audit", Audit, AuditVersion), Parse("warn", Warn, WarnVersion));

    private static LevelVersion Parse(string mode, string level, string version)
    {
        if (!SecurityPolicy.TryLevel(level, out var parsed))
            throw new ArgumentException($"defaults.{mode}: Invalid value: \"{level}\": must be one of privileged, baseline, restricted");
        if (!SecurityPolicy.TryVersion(version, out var minor))
            throw new ArgumentException($"defaults.{mode}-version: Invalid value: \"{version}\": must be \"latest\" or \"v1.x\"");
        return new LevelVersion(parsed, minor);
    }
}

/// <summary>Pods in these namespaces, by these users or with these runtime classes are not checked.</summary>
public sealed record PodSecurityExemptions
{
    public string[] Usernames { get => field ?? []; init; }

    public string[] RuntimeClasses { get => field ?? []; init; }

    public string[] Namespaces { get => field ?? []; init; }
}
