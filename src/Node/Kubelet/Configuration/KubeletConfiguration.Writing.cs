using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Configuration;

public sealed partial class KubeletConfiguration
{
    /// <summary>The settings in force as a configuration, which <c>/configz</c> shows.</summary>
    public static JsonObject Of(KubeletSettings settings)
    {
        var root = new JsonObject();
        var constants = Fixed.Where(f => !f.Key.StartsWith("logging.", StringComparison.Ordinal)).Select(f => (f.Key, Typed(f.Value)));
        foreach (var (path, value) in constants.Concat(Fields(settings)).Where(f => f.Item2 is not null))
        {
            var names = path.Split('.');
            names[..^1].Aggregate((JsonNode)root, (parent, name) => parent[name] ??= new JsonObject())[names[^1]] = value;
        }

        return root;
    }

    private static JsonNode? Typed(string text) => bool.TryParse(text, out var flag) ? JsonValue.Create(flag)
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? JsonValue.Create(number) : JsonValue.Create(text);

    private static (string Path, JsonNode? Value)[] Fields(KubeletSettings s) =>
    [
        ("containerRuntimeEndpoint", s.RuntimeEndpoint),
        ("podLogsDir", s.LogRoot),
        ("cgroupDriver", s.CgroupDriver.Text()),
        ("cgroupRoot", s.CgroupRoot),
        ("registerNode", s.RegisterNode),
        ("tlsCertFile", s.TlsCertFile),
        ("tlsPrivateKeyFile", s.TlsKeyFile),
        ("authentication.x509.clientCAFile", s.ClientCaFile),
        ("rotateCertificates", s.RotateCertificates),
        ("serverTLSBootstrap", s.ServerTlsBootstrap),
        ("address", s.Address),
        ("port", s.Port),
        ("healthzBindAddress", s.HealthzAddress),
        ("healthzPort", s.HealthzPort),
        ("clusterDNS", new JsonArray([.. s.ClusterDns.Select(a => (JsonNode)a)])),
        ("clusterDomain", s.ClusterDomain),
        ("resolvConf", s.ResolvConf),
        ("maxPods", s.MaxPods),
        ("podPidsLimit", s.PodMaxPids),
        ("nodeStatusUpdateFrequency", GoDuration.Format(s.StatusFrequency)),
        ("staticPodPath", s.StaticPodPath),
        ("containerLogMaxSize", s.LogMaxBytes.ToString(CultureInfo.InvariantCulture)),
        ("containerLogMaxFiles", s.LogMaxFiles),
        ("shutdownGracePeriod", GoDuration.Format(s.ShutdownGrace)),
        ("shutdownGracePeriodCriticalPods", GoDuration.Format(s.ShutdownCriticalGrace)),
        ("tracing.endpoint", s.TraceExport?.Endpoint.GetComponents(UriComponents.HostAndPort, UriFormat.Unescaped)),
        ("tracing.samplingRatePerMillion", s.TraceExport?.SamplingRatePerMillion),
        .. ResourceFields(s),
        .. HardeningFields(s.Hardening),
        .. PodFields(s.Pods),
    ];

    private static (string Path, JsonNode? Value)[] ResourceFields(KubeletSettings s) =>
    [
        ("kubeReserved", Map(s.Reserved.Kube, amount => amount.Text)),
        ("systemReserved", Map(s.Reserved.System, amount => amount.Text)),
        ("enforceNodeAllocatable", Strings([s.Reserved.IsEnforced ? "pods" : "none"])),
        ("evictionHard", Map(s.Thresholds.Texts, text => text) ?? new JsonObject()),
        ("evictionSoft", Map(s.Eviction.Soft.Texts, text => text)),
        ("evictionSoftGracePeriod", Map(s.Eviction.SoftGracePeriods, period => GoDuration.Format(period))),
        ("evictionMaxPodGracePeriod", s.Eviction.MaxPodGraceSeconds),
        ("evictionMinimumReclaim", Map(s.Eviction.MinimumReclaim.Texts, text => text)),
        ("evictionPressureTransitionPeriod", GoDuration.Format(s.Eviction.TransitionPeriod)),
        ("mergeDefaultEvictionSettings", s.Eviction.MergesDefaults),
        ("imageGCHighThresholdPercent", s.Images.HighPercent),
        ("imageGCLowThresholdPercent", s.Images.LowPercent),
        ("imageMinimumGCAge", GoDuration.Format(s.Images.MinimumAge)),
        ("imageMaximumGCAge", GoDuration.Format(s.Images.MaximumAge)),
    ];

    private static (string Path, JsonNode? Value)[] HardeningFields(HardeningSettings s) =>
    [
        ("allowedUnsafeSysctls", Strings(s.UnsafeSysctls)),
        ("seccompDefault", s.SeccompDefault),
        ("protectKernelDefaults", s.ProtectsKernelDefaults),
        ("streamingConnectionIdleTimeout", GoDuration.Format(s.StreamIdleTimeout)),
        ("tlsMinVersion", s.TlsMinVersion),
        ("tlsCipherSuites", Strings(s.TlsCipherSuites)),
        ("makeIPTablesUtilChains", s.MakesIptablesChains),
        ("eventRecordQPS", s.EventQps),
        ("eventBurst", s.EventBurst),
    ];

    private static (string Path, JsonNode? Value)[] PodFields(PodSettings s) =>
    [
        ("cpuCFSQuotaPeriod", GoDuration.Format(s.CpuQuotaPeriod)),
        ("crashLoopBackOff.maxContainerRestartPeriod", GoDuration.Format(s.MaxRestartPeriod)),
        ("imagePullCredentialsVerificationPolicy", s.Verification.Policy),
        ("preloadedImagesVerificationAllowlist", Strings(s.Verification.Allowlist)),
        (ShutdownByPriority, s.ShutdownPeriods.Count == 0 ? null : new JsonArray([.. s.ShutdownPeriods.Select(ItemOf)])),
    ];

    private static JsonObject ItemOf(ShutdownPeriod period) =>
        new() { ["priority"] = period.Priority, ["shutdownGracePeriodSeconds"] = (long)period.Grace.TotalSeconds };

    private static JsonArray? Strings(IReadOnlyList<string> items) =>
        items.Count == 0 ? null : new JsonArray([.. items.Select(item => (JsonNode)item)]);

    private static JsonObject? Map<T>(IReadOnlyDictionary<string, T> entries, Func<T, string> text) =>
        entries.Count == 0 ? null : new JsonObject(entries.Select(e => KeyValuePair.Create(e.Key, (JsonNode?)text(e.Value))));
}
