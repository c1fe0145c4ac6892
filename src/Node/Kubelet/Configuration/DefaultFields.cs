using MiniKube.Machinery.Formats;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>Kubernetes' defaults for the fields of a KubeletConfiguration that this kubelet does not read. A field with its default value
/// means the same as no field, and tools write many of them.</summary>
internal static class DefaultFields
{
    private static readonly Dictionary<string, string> Values = new(StringComparer.Ordinal)
    {
        ["authentication.webhook.cacheTTL"] = "2m",
        ["authorization.webhook.cacheAuthorizedTTL"] = "5m",
        ["authorization.webhook.cacheUnauthorizedTTL"] = "30s",
        ["configMapAndSecretChangeDetectionStrategy"] = "Watch",
        ["containerLogMaxWorkers"] = "1",
        ["containerLogMonitorInterval"] = "10s",
        ["contentType"] = "application/vnd.kubernetes.protobuf",
        ["cpuCFSQuota"] = "true",
        ["cpuManagerReconcilePeriod"] = "10s",
        ["enableContentionProfiling"] = "false",
        ["enableControllerAttachDetach"] = "true",
        ["enableDebugFlagsHandler"] = "true",
        ["enableDebuggingHandlers"] = "true",
        ["enableProfilingHandler"] = "true",
        ["enableServer"] = "true",
        ["failCgroupV1"] = "true",
        ["failSwapOn"] = "true",
        ["fileCheckFrequency"] = "20s",
        ["hairpinMode"] = "promiscuous-bridge",
        ["httpCheckFrequency"] = "20s",
        ["iptablesDropBit"] = "15",
        ["iptablesMasqueradeBit"] = "14",
        ["kernelMemcgNotification"] = "false",
        ["kubeAPIBurst"] = "100",
        ["kubeAPIQPS"] = "50",
        ["localStorageCapacityIsolation"] = "true",
        ["logging.flushFrequency"] = "5s",
        ["logging.format"] = "text",
        ["logging.options.json.splitStream"] = "false",
        ["logging.options.text.splitStream"] = "false",
        ["maxOpenFiles"] = "1000000",
        ["memoryManagerPolicy"] = "None",
        ["memoryReservationPolicy"] = "None",
        ["nodeLeaseDurationSeconds"] = "40",
        ["nodeStatusMaxImages"] = "50",
        ["nodeStatusReportFrequency"] = "5m",
        ["oomScoreAdj"] = "-999",
        ["podsPerCore"] = "0",
        ["registryBurst"] = "10",
        ["registryPullQPS"] = "5",
        ["runOnce"] = "false",
        ["runtimeRequestTimeout"] = "2m",
        ["serializeImagePulls"] = "true",
        ["syncFrequency"] = "1m",
        ["topologyManagerPolicy"] = "none",
        ["topologyManagerScope"] = "container",
        ["volumePluginDir"] = "/usr/libexec/kubernetes/kubelet-plugins/volume/exec/",
        ["volumeStatsAggPeriod"] = "1m",
    };

    /// <param name="path">Nested fields are separated by dots.</param>
    public static bool IsDefault(string path, string value)
    {
        if (!Values.TryGetValue(path, out var usual))
            return false;

        return value == usual || IsSameDuration(value, usual);
    }

    private static bool IsSameDuration(string one, string other) =>
        GoDuration.TryParse(one, out var first) && GoDuration.TryParse(other, out var second) && first == second;
}
