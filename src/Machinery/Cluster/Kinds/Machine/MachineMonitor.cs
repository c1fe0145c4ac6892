using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>The processes of the other machines are reported by their agents.</summary>
internal sealed class MachineMonitor(LocalCluster cluster) : LocalMonitor(cluster)
{
    public override Uri? ProxyMetrics => new($"http://{Cluster.Plan.NodeIp(1)}:{Layout.ProxyProcess.MetricsPort(Cluster.Plan)}/metrics");

    public override async Task<IReadOnlyList<ProcessStatus>> ReadWholeClusterAsync(CancellationToken cancellationToken) =>
        (await new SurveyReader(Cluster, Cluster.Time).ReadAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false)).Processes;

    /// <summary>An address with its port, because the processes of other machines are not known here.</summary>
    public override string? ConnectionTarget(string address, int port) =>
        ConnectionReader.KindAt(port) is null ? null : $"{address}:{port}";

    public override IViewSource? Watch(KubeClient? admin, bool includesOtherMachines) =>
        includesOtherMachines ? new MachineWatch(Cluster, Cluster.Time) : null;
}
