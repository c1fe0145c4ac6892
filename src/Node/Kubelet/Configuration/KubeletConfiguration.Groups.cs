using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>Reads the fields for resources, hardening and pods.</summary>
public sealed partial class KubeletConfiguration
{
    private const string ShutdownByPriority = "shutdownGracePeriodByPodPriority";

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

    private PodFlags Complete(PodFlags flags) => flags with
    {
        CpuQuotaPeriod = Or(flags.CpuQuotaPeriod, Span("cpuCFSQuotaPeriod")),
        MaxRestartPeriod = Span("crashLoopBackOff.maxContainerRestartPeriod"),
        ShutdownPeriods = Find<JsonArray>(ShutdownByPriority, "a list")?.Select(ShutdownPeriodOf).ToList(),
        SwapBehavior = Text("memorySwap.swapBehavior"),
        MemoryThrottlingFactor = Fraction("memoryThrottlingFactor"),
        VerificationPolicy = Text("imagePullCredentialsVerificationPolicy"),
        VerificationAllowlist = List("preloadedImagesVerificationAllowlist"),
    };

    private double? Fraction(string path)
    {
        if (Text(path) is not { } text)
            return null;

        return double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : throw Wrong(path, text, "a number");
    }

    private static ShutdownPeriod ShutdownPeriodOf(JsonNode? item)
    {
        const string Priority = "priority", Seconds = "shutdownGracePeriodSeconds";
        if (item is not JsonObject fields || fields.Any(field => field.Key is not (Priority or Seconds)))
            throw new FormatException($"an item of {ShutdownByPriority} must have only the fields {Priority} and {Seconds}");

        return new ShutdownPeriod(NumberOf(Priority), TimeSpan.FromSeconds(Math.Max(NumberOf(Seconds), 0)));

        int NumberOf(string name) => int.TryParse($"{fields[name] ?? 0}", CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Wrong($"{ShutdownByPriority}.{name}", $"{fields[name]}", "a number");
    }

    /// <summary>Of two thresholds for one signal, the later one counts. As in Kubernetes, the flag is never merged with the defaults.
    /// </summary>
    private string[]? HardThresholds() => Pairs("evictionHard", '<') is not { } given ? null
        : MergesDefaults() ? [.. EvictionThresholds.Default.Texts.Select(t => $"{t.Key}<{t.Value}"), .. given] : given;

    private bool MergesDefaults() => Flag("mergeDefaultEvictionSettings") ?? false;
}
