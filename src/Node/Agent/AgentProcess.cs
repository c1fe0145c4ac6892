using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Agent;

/// <summary>The agent as a process: its clients, informers and loops.</summary>
internal static class AgentProcess
{
    public static async Task RunAsync(AgentOptions options, ILoggerFactory logs, TimeProvider time, CancellationToken cancellationToken)
    {
        var paths = ClusterPaths.From(options.State);
        if (ClusterSpec.Load(paths) is not { Machine: not null } spec)
            throw new FlagException($"--state: {paths.Root} is not the state folder of `mk init` or `mk join`");
        var cluster = new LocalCluster(spec, paths, time);
        await using var node = cluster.ConnectAsNode(new KubeClientOptions { UserAgent = "mk-agent", LoggerFactory = logs });
        var informers = new InformerFactory(node, logs, time);
        await new LoopGroup(time)
            .Add("informers", informers.RunAsync)
            .RunAsync(cancellationToken);
    }
}
