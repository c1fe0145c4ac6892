using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>Where the state of a running cluster is read from. It changes nothing.</summary>
public interface IClusterMonitor
{
    /// <summary>Where the proxy serves its metrics; null if they are not read.</summary>
    Uri? ProxyMetrics { get; }

    /// <summary>The status of every process, in the order in which they are started, and then of every simulated node.</summary>
    /// <param name="sample">How long to measure the CPU usage; zero to leave it out.</param>
    Task<IReadOnlyList<ProcessStatus>> ReadStatusAsync(TimeSpan sample, CancellationToken cancellationToken);

    /// <summary>The same with the processes of other machines, and without the CPU usage.</summary>
    Task<IReadOnlyList<ProcessStatus>> ReadWholeClusterAsync(CancellationToken cancellationToken);

    /// <summary>The name under which a connection to an address is shown; null if it is not shown.</summary>
    string? ConnectionTarget(string address, int port);

    /// <summary>What views have besides the processes of the state folder; null if there is nothing else.</summary>
    /// <param name="admin">Null on a worker.</param>
    IViewSource? Watch(KubeClient? admin, bool includesOtherMachines);
}
