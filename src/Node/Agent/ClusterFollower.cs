using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Node.Agent.Logging;

namespace MiniKube.Node.Agent;

/// <summary>Follows the <see cref="ClusterRecord"/>: the balancer gets the machines of the control plane, and an API server's certificate
/// the names of <c>--tls-san</c>. The machine also adopts <c>--api-address</c>. The other settings need a restart, so they wait for
/// <c>mk upgrade</c>.</summary>
internal sealed class ClusterFollower
{
    private readonly ClusterPaths _paths;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly ILister<ConfigMap> _maps;
    private readonly WorkQueue<string> _queue;

    public ClusterFollower(ClusterPaths paths, InformerFactory informers, TimeProvider time, ILogger log)
    {
        (_paths, _time, _log, _queue) = (paths, time, log, new WorkQueue<string>(time));
        var maps = informers.For<ConfigMap>(ClusterRecord.Namespace, $"metadata.name={ClusterRecord.Name}");
        _maps = maps.Lister;
        maps.AddHandler(_ => _queue.Add(ClusterRecord.Name), (_, _) => _queue.Add(ClusterRecord.Name));
    }

    public Task RunAsync(CancellationToken cancellationToken) => ReconcileLoop.RunAsync(_queue, 1,
        (name, stop) => _maps.Get(ClusterRecord.Namespace, name) is { } map ? FollowAsync(ClusterRecord.Of(map), stop) : Task.CompletedTask,
        _log, cancellationToken);

    internal async Task FollowAsync(ClusterRecord record, CancellationToken cancellationToken)
    {
        await AddNamesAsync(record.Settings.TlsSans, cancellationToken);
        // Without any server, this machine would never hear of the next one.
        if (record.ControlPlane.Count == 0) return;
        var saved = ControlPlaneList.Load(_paths);
        var list = saved.With(record.ControlPlane);
        if (!list.Slots.SequenceEqual(saved.Slots))
        {
            list.Save(_paths);
            var machines = string.Join(", ", list.Machines.Select(m => $"{m.Name} ({m.Address})"));
            _log.ControlPlaneChanged(machines);
        }

        // The file comes first, so that a balancer that starts meanwhile has the same servers.
        var (file, config) = (LoadBalancerProcess.ConfigFile(_paths), MachineBalancer.Config(list, _paths));
        if (RegularFiles.ReadEnd(file) != config) RegularFiles.Replace(file, config);
        await BalancerSocket.SendAsync(MachineBalancer.Socket(_paths), MachineBalancer.Commands(list), cancellationToken);
        await MachineApiAddress.AdoptAsync(record.Settings.ApiAddress, MachineKind.Definition, _paths, _time, cancellationToken);
    }

    private async Task AddNamesAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        if (ClusterSpec.Load(_paths) is not { IsWorker: false } spec || !names.Except(spec.RequireMachine().TlsSans).Any())
            return;
        var cluster = new LocalCluster(MachineKind.Definition, spec, _paths, _time);
        await new MachineCertificates(cluster).AddNamesAsync(names, cancellationToken);
        _log.CertificatesRenewed();
    }
}
