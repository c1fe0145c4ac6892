using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Kubelet.Volumes.State;

/// <summary>The metrics of Kubernetes' volume manager. A volume counts as desired from the first attempt to mount it.</summary>
public sealed class VolumeMetrics
{
    private readonly Histogram _durations;
    private readonly TimeProvider _time;

    public VolumeMetrics(MetricRegistry registry, VolumeRecords records, TimeProvider time)
    {
        _time = time;
        _durations = registry.Histogram("storage_operation_duration_seconds", "Duration of operations on volumes.",
            [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600], "migrated", "operation_name", "status", "volume_plugin");
        registry.Collect("volume_manager_total_volumes", "Volumes of pods that are wanted, and that are mounted.", ["plugin_name", "state"],
            () => Count(records.List(), "desired_state_of_world")
                .Concat(Count(records.List().Where(r => r.Mounted is not null), "actual_state_of_world")));
    }

    public async Task TimeAsync(string operation, VolumeRecord record, Func<Task> run)
    {
        var (began, status) = (_time.GetTimestamp(), "fail-unknown");
        try
        {
            await run();
            status = "success";
        }
        finally
        {
            _durations.With("false", operation, status, PluginOf(record)).Observe(_time.GetElapsedTime(began).TotalSeconds);
        }
    }

    private static IEnumerable<(string[] Labels, double Value)> Count(IEnumerable<VolumeRecord> records, string state) =>
        records.CountBy(PluginOf).Select(plugin => (new[] { plugin.Key, state }, (double)plugin.Value));

    /// <summary>Unlike Kubernetes, it leaves out the driver of an inline CSI volume, because a pod can name any, and series stay.</summary>
    private static string PluginOf(VolumeRecord record) => record.Source switch
    {
        { Persistent.Spec.Csi: { } csi } => $"{record.Type}:{csi.Driver}",
        { Persistent.Spec.Local: not null } => "kubernetes.io/local-volume",
        { Volume.ConfigMap: not null } => "kubernetes.io/configmap",
        { Volume.Secret: not null } => "kubernetes.io/secret",
        { Volume.DownwardAPI: not null } => "kubernetes.io/downward-api",
        _ => record.Type,
    };
}
