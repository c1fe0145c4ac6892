using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Agent.LoadBalancers;
using MiniKube.Node.Agent.Membership;
using MiniKube.Node.Agent.Reporting;

namespace MiniKube.Node.Agent;

/// <summary>The agent as a process: its clients, informers and loops.</summary>
internal static class AgentProcess
{
    public static async Task RunAsync(AgentOptions options, ILoggerFactory logs, TimeProvider time, CancellationToken cancellationToken)
    {
        var paths = ClusterPaths.From(options.State);
        if (ClusterSpec.Load(paths) is not { Machine: not null } spec)
            throw new FlagException($"--state: {paths.Root} is not the state folder of `mk init` or `mk join`");
        var cluster = new LocalCluster(MachineKind.Definition, spec, paths, time);
        var (log, settings) = (logs.CreateLogger("agent"), new KubeClientOptions { UserAgent = "mk-agent", LoggerFactory = logs });
        await using var client = spec.Machine.IsControlPlane
            ? KubeClient.FromKubeConfig(paths.AdminKubeconfig, settings)
            : cluster.ConnectAsNode(settings);
        var informers = new InformerFactory(client, logs, time);
        var loops = new LoopGroup(time)
            .Add("informers", informers.RunAsync)
            .Add("control plane", new ClusterFollower(paths, informers, time, log).RunAsync)
            .Add("reports", stop => Reports.RunAsync(cluster, logs, time, stop))
            .Add("listeners", new ListenerReport(spec.Machine.Name, client, informers, time, log).RunAsync)
            .Add("pod network", new PodNetworkReport(spec.Machine.Name, paths, client, informers, time, log).RunAsync)
            .Add("copy", new CopyWatch(cluster, time, log).RunAsync)
            .Add("upkeep", new MachineUpkeep(paths, client, time, log).RunAsync);
        if (spec.Machine.IsControlPlane) loops.Add("membership", new MembershipController(client, informers, time, log).RunAsync);
        if (spec.Machine.IsControlPlane) loops.Add("removal", new RemovalWatch(cluster, time, log).RunAsync);
        if (spec.Machine.IsControlPlane) loops.Add("load balancers", new UnservedServices(client, informers, time, log).RunAsync);
        await loops.RunAsync(cancellationToken);
    }
}
