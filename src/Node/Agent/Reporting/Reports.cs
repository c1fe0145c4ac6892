using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Agent.Reporting;

/// <summary>What the agent does for <c>mk status</c>, <c>mk doctor</c> and the console.</summary>
internal static class Reports
{
    /// <summary>Answers questions until cancelled. On the control plane it also remembers the machines for when the API is down. A worker
    /// saves that memory: it knows the control plane anyway, and the other workers from the last time that somebody has looked.</summary>
    public static async Task RunAsync(LocalCluster cluster, ILoggerFactory logs, TimeProvider time, CancellationToken cancellationToken)
    {
        using var server =
            new ReportServer(cluster.Paths, new IPEndPoint(IPAddress.Any, MachineSpec.AgentPort), time, logs.CreateLogger("reports"));
        var loops = new LoopGroup(time).Add("server", server.RunAsync);
        if (cluster.Spec.Machine!.IsControlPlane)
            loops.Add("machines", stop => new KnownMachines(cluster).FollowAsync(_ => { }, logs, time, stop));
        await loops.RunAsync(cancellationToken);
    }
}
