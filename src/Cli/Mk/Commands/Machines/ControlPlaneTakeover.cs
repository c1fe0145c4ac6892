using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>Makes this machine, whose store member is the only one, the whole control plane of its cluster: after a restore, a recovery or
/// a move to another address. It can be repeated.</summary>
internal sealed class ControlPlaneTakeover(Member member, Progress progress, TimeProvider time)
{
    /// <summary>Whether the API needs the process in order to respond on this machine.</summary>
    public static bool IsServer(ProcessSpec process) =>
        process.Kind is ProcessKind.Store or ProcessKind.ApiServer or ProcessKind.LoadBalancer;

    /// <summary>Starts the servers without the agent, which would point the balancer at the former control plane, and removes that.
    /// </summary>
    /// <returns>The names of the machines that it has removed.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancellationToken)
    {
        var (own, starter) = (member.Machine, new MachineStarter(member.Cluster, progress, time));
        foreach (var name in (string[])["agent", "apiserver"]) await member.Cluster.Process(name).StopAsync(cancellationToken);
        ControlPlaneList.Load(member.Paths).With([new(own.Name, own.Address)]).Save(member.Paths);
        await starter.ConfigureAsync(cancellationToken);
        await starter.StartAsync("servers", IsServer, cancellationToken);
        await starter.WaitForHealthAsync(member.Cluster.Process("apiserver"), cancellationToken);
        var server = new Uri($"https://{own.Address}:{ClusterNetwork.LoadBalancerPort}");
        await using var admin = MachineJoin.ConnectDirectly(member.Paths.AdminKubeconfig, server, member.Cluster.PatientOptions);
        await ClusterRecord.EnterAsync(admin, member.Cluster.Spec, member.Paths, cancellationToken);
        await Departures.ReadmitAsync(admin, own.Name, null, cancellationToken);
        var record = (await ClusterRecord.FindAsync(admin, cancellationToken))!;
        List<string> former = [.. record.ControlPlane.Select(m => m.Name).Except([own.Name])];
        foreach (var name in former)
        {
            await Departures.RemoveAsync(admin, name, cancellationToken);
            await ClusterRecord.RemoveAsync(admin, name, cancellationToken);
            progress.Line("✓", "machines", $"{name} is removed from the cluster");
        }

        await starter.WaitForApiAsync(cancellationToken);
        return former;
    }

    /// <summary>For a control plane at an address that the workers may not know.</summary>
    public async Task RemindOfWorkersAsync(CancellationToken cancellationToken)
    {
        await using var admin = member.Cluster.ConnectPatiently();
        var nodes = await admin.Resource<Node>().ListAsync(null, null, cancellationToken);
        if (nodes.Items.Select(node => node.Name).Where(name => name != member.Machine.Name).ToList() is { Count: > 0 } workers)
            progress.Line("!", "workers", $"to give {string.Join(", ", workers)} the new address, run the first join command below there");
    }
}
