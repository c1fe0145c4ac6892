using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Planning;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>The flags that hardening guides set, and those for the confinement of pods. Each is null unless it is given.</summary>
public sealed record HardeningFlags
{
    [Flag("allowed-unsafe-sysctls", "Unsafe sysctls that pods may set, or patterns that end in *.")]
    public string[]? AllowedUnsafeSysctls { get; init; }

    [Flag("seccomp-default", "Use the seccomp profile RuntimeDefault for all containers that name no profile.")]
    public bool? SeccompDefault { get; init; }

    [Flag("protect-kernel-defaults", "Refuse to start if a kernel setting differs from what the kubelet of Kubernetes expects.")]
    public bool? ProtectKernelDefaults { get; init; }

    [Flag("streaming-connection-idle-timeout",
        "How long the connection of an exec, attach or port-forward can be idle before it is closed. The default is 4h; 0 means no limit.")]
    public TimeSpan? StreamingConnectionIdleTimeout { get; init; }

    [Flag("tls-min-version", TlsSettings.MinVersionHelp)]
    public string? TlsMinVersion { get; init; }

    [Flag("tls-cipher-suites", TlsSettings.CipherSuitesHelp)]
    public string[]? TlsCipherSuites { get; init; }

    [Flag("make-iptables-util-chains", "Keep the iptables chains KUBE-IPTABLES-HINT and KUBE-FIREWALL on the node.")]
    public bool? MakeIptablesUtilChains { get; init; }

    [Flag("event-qps", "The most events that are recorded per second. The default, 0, means no limit.")]
    public int? EventQps { get; init; }

    [Flag("event-burst", "How many events can be recorded at once in spite of --event-qps. The default is 100.")]
    public int? EventBurst { get; init; }

    [Flag("read-only-port", "Must be 0: this kubelet has no port without authentication.")]
    public int? ReadOnlyPort { get; init; }

    [Flag("anonymous-auth", "Must be false: this kubelet refuses anonymous requests.")]
    public bool? AnonymousAuth { get; init; }

    [Flag("authentication-token-webhook", "Must be true: this kubelet asks the API server about bearer tokens.")]
    public bool? AuthenticationTokenWebhook { get; init; }

    [Flag("authorization-mode", "Must be Webhook: this kubelet asks the API server what a user may do.")]
    public string? AuthorizationMode { get; init; }

    /// <exception cref="FlagException">A value is invalid, or asks for something that this kubelet does not do.</exception>
    internal HardeningSettings ToSettings()
    {
        if (ReadOnlyPort is not (null or 0)) throw new FlagException("--read-only-port must be 0");
        if (AnonymousAuth == true) throw new FlagException("--anonymous-auth must be false");
        if (AuthenticationTokenWebhook == false) throw new FlagException("--authentication-token-webhook must be true");
        if (AuthorizationMode is not (null or "Webhook")) throw new FlagException("--authorization-mode must be Webhook");
        if (EventQps < 0) throw new FlagException($"eventRecordQPS (--event-qps) {EventQps} must not be a negative number");
        if (EventBurst < 0) throw new FlagException($"eventBurst (--event-burst) {EventBurst} must not be a negative number");
        if (StreamingConnectionIdleTimeout < TimeSpan.Zero) throw new FlagException("streamingConnectionIdleTimeout must not be negative");
        if (AllowedUnsafeSysctls?.Select(SysctlAllowlist.FindProblem).FirstOrDefault(p => p is not null) is { } problem)
            throw new FlagException($"--allowed-unsafe-sysctls: {problem}");
        var defaults = new HardeningSettings();
        return new HardeningSettings
        {
            UnsafeSysctls = AllowedUnsafeSysctls ?? [],
            SeccompDefault = SeccompDefault ?? false,
            ProtectsKernelDefaults = ProtectKernelDefaults ?? false,
            StreamIdleTimeout = StreamingConnectionIdleTimeout ?? defaults.StreamIdleTimeout,
            TlsMinVersion = TlsMinVersion,
            TlsCipherSuites = TlsCipherSuites ?? [],
            Tls = TlsSettings.Parse(TlsMinVersion, TlsCipherSuites ?? []),
            MakesIptablesChains = MakeIptablesUtilChains ?? false,
            EventQps = EventQps ?? 0,
            EventBurst = EventBurst is > 0 and var burst ? burst : defaults.EventBurst,
        };
    }
}

/// <summary>The checked values of <see cref="HardeningFlags"/>.</summary>
public sealed record HardeningSettings
{
    public IReadOnlyList<string> UnsafeSysctls { get; init; } = [];

    public bool SeccompDefault { get; init; }

    public bool ProtectsKernelDefaults { get; init; }

    /// <summary>Zero for no limit.</summary>
    public TimeSpan StreamIdleTimeout { get; init; } = TimeSpan.FromHours(4);

    public string? TlsMinVersion { get; init; }

    public IReadOnlyList<string> TlsCipherSuites { get; init; } = [];

    public TlsSettings Tls { get; init; } = TlsSettings.Default;

    /// <summary>Unlike in Kubernetes, this is off by default, because our proxy protects the loopback addresses itself.</summary>
    public bool MakesIptablesChains { get; init; }

    /// <summary>Zero for no limit. Unlike in Kubernetes, that is the default, so that one namespace cannot delay the events of others.
    /// </summary>
    public int EventQps { get; init; }

    public int EventBurst { get; init; } = 100;
}
