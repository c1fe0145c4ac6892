using MiniKube.Node.Kubelet.Eviction;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>Reads the fields for resources and for hardening.</summary>
public sealed partial class KubeletConfiguration
{
    private ResourceFlags Complete(ResourceFlags flags) => flags with
    {
        KubeReserved = Or(flags.KubeReserved, Pairs("kubeReserved", '=')),
        SystemReserved = Or(flags.SystemReserved, Pairs("systemReserved", '=')),
        EnforceNodeAllocatable = Or(flags.EnforceNodeAllocatable, List("enforceNodeAllocatable")),
        EvictionSoft = Or(flags.EvictionSoft, Pairs("evictionSoft", '<')),
        EvictionSoftGracePeriod = Or(flags.EvictionSoftGracePeriod, Pairs("evictionSoftGracePeriod", '=')),
        EvictionMaxPodGracePeriod = Or(flags.EvictionMaxPodGracePeriod, Number("evictionMaxPodGracePeriod")),
        EvictionMinimumReclaim = Or(flags.EvictionMinimumReclaim, Pairs("evictionMinimumReclaim", '=')),
        EvictionPressureTransitionPeriod = Or(flags.EvictionPressureTransitionPeriod, Span("evictionPressureTransitionPeriod")),
        MergeDefaultEvictionSettings = MergesDefaults(),
        ImageGCHighThreshold = Or(flags.ImageGCHighThreshold, Number("imageGCHighThresholdPercent")),
        ImageGCLowThreshold = Or(flags.ImageGCLowThreshold, Number("imageGCLowThresholdPercent")),
        ImageMinimumGCAge = Or(flags.ImageMinimumGCAge, Span("imageMinimumGCAge")),
        ImageMaximumGCAge = Span("imageMaximumGCAge"),
    };

    private HardeningFlags Complete(HardeningFlags flags) => flags with
    {
        AllowedUnsafeSysctls = Or(flags.AllowedUnsafeSysctls, List("allowedUnsafeSysctls")),
        SeccompDefault = Or(flags.SeccompDefault, Flag("seccompDefault")),
        ProtectKernelDefaults = Or(flags.ProtectKernelDefaults, Flag("protectKernelDefaults")),
        StreamingConnectionIdleTimeout = Or(flags.StreamingConnectionIdleTimeout, Span("streamingConnectionIdleTimeout")),
        TlsMinVersion = Or(flags.TlsMinVersion, Text("tlsMinVersion")),
        TlsCipherSuites = Or(flags.TlsCipherSuites, List("tlsCipherSuites")),
        MakeIptablesUtilChains = Or(flags.MakeIptablesUtilChains, Flag("makeIPTablesUtilChains")),
        EventQps = Or(flags.EventQps, Number("eventRecordQPS")),
        EventBurst = Or(flags.EventBurst, Number("eventBurst")),
    };

    /// <summary>Of two thresholds for one signal, the later one counts. As in Kubernetes, the flag is never merged with the defaults.
    /// </summary>
    private string[]? HardThresholds() => Pairs("evictionHard", '<') is not { } given ? null
        : MergesDefaults() ? [.. EvictionThresholds.Default.Texts.Select(t => $"{t.Key}<{t.Value}"), .. given] : given;

    private bool MergesDefaults() => Flag("mergeDefaultEvictionSettings") ?? false;
}
