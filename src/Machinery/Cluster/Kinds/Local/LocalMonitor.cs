using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>Every process of the cluster belongs to the state folder, and is visible in /proc.</summary>
internal class LocalMonitor(LocalCluster cluster) : IClusterMonitor
{
    private ListenerTable? _listeners;

    public virtual Uri? ProxyMetrics => null;

    protected LocalCluster Cluster { get; } = cluster;

    public virtual async Task<IReadOnlyList<ProcessStatus>> ReadStatusAsync(TimeSpan sample, CancellationToken cancellationToken)
    {
        using var reader = new StatusReader(Cluster, Cluster.Time);
        return await reader.ReadAsync(sample, cancellationToken).ConfigureAwait(false);
    }

    public virtual Task<IReadOnlyList<ProcessStatus>> ReadWholeClusterAsync(CancellationToken cancellationToken) =>
        ReadStatusAsync(TimeSpan.Zero, cancellationToken);

    public virtual string? ConnectionTarget(string address, int port) => (_listeners ??= new ListenerTable(Cluster)).Find(address, port);

    public virtual IViewSource? Watch(KubeClient? admin, bool includesOtherMachines) => null;
}
