using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Node.Agent.Reporting;

/// <summary>Answers the requests of one connection, until that is closed or idle.</summary>
/// <param name="isAdministrator">As in Kubernetes, a node does not learn the pods and volumes of other nodes.</param>
internal sealed class ReportSession(AgentChannel channel, LocalCluster cluster, SharedProbe probe, bool isAdministrator, TimeProvider time)
{
    private const double MaxSampleSeconds = 5;
    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(1);

    /// <summary>When this connection has begun to use the probe; null if it has not.</summary>
    private long? _probingSince;

    public static async Task RefuseAsync(AgentChannel channel, string reason, CancellationToken cancellationToken)
    {
        await ReceiveAsync(channel, cancellationToken);
        await channel.SendAsync(new AgentReply(reason), cancellationToken);
    }

    /// <exception cref="IOException">The connection was closed.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (await ReceiveAsync(channel, cancellationToken) is { Verb: not AgentRequest.Watch } request)
                await channel.SendAsync(await AnswerAsync(request, cancellationToken), cancellationToken);
            await new ClusterObserver(cluster, time).RunLocallyAsync(ShowAsync, cancellationToken);
        }
        finally
        {
            if (_probingSince is not null) await probe.LeaveAsync();
        }
    }

    private static async Task<AgentRequest> ReceiveAsync(AgentChannel channel, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(IdleLimit);
        return await channel.ReceiveRequestAsync(limit.Token);
    }

    /// <summary>The client asks for each view, so a watch ends when its client has vanished.</summary>
    private async Task ShowAsync(ClusterView view, CancellationToken cancellationToken)
    {
        await channel.SendAsync(new AgentReply(Processes: [.. view.Processes.Select(ProcessReport.Of)], Connections: view.Connections),
            cancellationToken);
        if ((await ReceiveAsync(channel, cancellationToken)).Verb != AgentRequest.Watch)
            throw new IOException("a connection that watches cannot be used for other requests");
    }

    private async Task<AgentReply> AnswerAsync(AgentRequest request, CancellationToken cancellationToken)
    {
        switch (request.Verb)
        {
            case AgentRequest.Hello:
                return new AgentReply(Greeting: new(cluster.Spec.Machine!.Name, cluster.Spec.Machine.Version, time.GetUtcNow()));
            case AgentRequest.Status:
                var sample = TimeSpan.FromSeconds(Math.Clamp(request.SampleSeconds, 0, MaxSampleSeconds));
                return new AgentReply(Processes: [.. (await cluster.Monitor.ReadStatusAsync(sample, cancellationToken))
                    .Select(ProcessReport.Of)])
                {
                    IsJoining = MachineFolder.IsJoining(cluster.Paths),
                    Volumes = isAdministrator ? new VolumeFolders(cluster.Paths.Volumes).Read(cluster.Spec.Machine!.Name) : null,
                };
            case AgentRequest.Try:
                var outcomes = await new TrialRunner(cluster, time).AnswerAsync(request.Trials ?? [], cancellationToken);
                return new AgentReply { Outcomes = outcomes };
            case AgentRequest.Examine:
                var checkup = await new CheckupReader(cluster, time).ReadAsync(request.IsBrief, cancellationToken);
                return new AgentReply { Checkup = isAdministrator ? checkup : checkup with { Pods = null } };
            case AgentRequest.Probe:
                return await ProbeAsync(request.Targets ?? [], cancellationToken);
            default:
                return new AgentReply($"the agent does not know the request \"{request.Verb}\"; the machines may have different versions");
        }
    }

    private async Task<AgentReply> ProbeAsync(IReadOnlyList<string> targets, CancellationToken cancellationToken)
    {
        try
        {
            if (_probingSince is null)
            {
                await probe.JoinAsync(() => PodProbe.CreateAsync(ProbePlan.Read(cluster), time, cancellationToken), cancellationToken);
                _probingSince = time.GetTimestamp();
            }

            return new AgentReply(Probe: await probe.Current.ExchangeAsync(targets, _probingSince.Value, cancellationToken));
        }
        catch (ClusterException e)
        {
            return new AgentReply(e.Message);
        }
    }
}
