using System.Net;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>All machines at one moment.</summary>
/// <param name="ApiFailure">Why the Nodes could not be listed, so that the machines are the remembered ones; empty if they were.</param>
public sealed record MachineSurvey(IReadOnlyList<MachineStatus> Machines, string ApiFailure)
{
    /// <summary>Those of all machines, also of those that do not respond.</summary>
    public IReadOnlyList<ProcessStatus> Processes => [.. Machines.SelectMany(m => m.Processes)];
}

/// <summary>Reads the status of all machines at once: that of this machine directly, and that of the others from their agents.</summary>
/// <param name="cluster">A machine.</param>
public sealed class SurveyReader(LocalCluster cluster, TimeProvider time)
{
    /// <summary>Longer than an agent waits for a process that hangs.</summary>
    internal static readonly TimeSpan ReportLimit = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan LockLimit = TimeSpan.FromSeconds(3);

    private readonly KnownMachines _known = new(cluster);

    /// <param name="sample">How long to measure the CPU usage; zero to leave it out.</param>
    public Task<MachineSurvey> ReadAsync(TimeSpan sample, CancellationToken cancellationToken) =>
        ReadAsync(sample, Task.FromResult<IReadOnlyList<KnownMachine>>([]), cancellationToken);

    /// <param name="members">The machines of the store's members. During a join, the Nodes do not show all of them.</param>
    public async Task<MachineSurvey> ReadAsync(TimeSpan sample, Task<IReadOnlyList<KnownMachine>> members,
        CancellationToken cancellationToken)
    {
        // The remembered machines are asked at once, because the API may keep everybody waiting.
        var readings = _known.Read().ToDictionary(m => m, m => ReadAsync(m, sample, cancellationToken));
        var (nodes, failure) = await _known.ListAsync(cancellationToken).ConfigureAwait(false);
        // Without the API, a worker's list of the members may be outdated.
        var voters = nodes is null && cluster.Spec.IsWorker ? [] : await members.ConfigureAwait(false);
        var current = WithMembers(_known.Read(), voters).ToList();
        var vanished = nodes is null ? [] : _known.Vanished.Where(v => !current.Exists(m => m.Name == v.Name)).ToList();
        var others = Task.WhenAll(vanished.Select(m => FindRunningAsync(m, sample, cancellationToken)));
        var machines = await Task.WhenAll(current.Select(m => readings.GetValueOrDefault(m) ?? ReadAsync(m, sample, cancellationToken)))
            .ConfigureAwait(false);
        var running = (await others.ConfigureAwait(false)).OfType<MachineStatus>();
        return new MachineSurvey([.. machines.Concat(running).Select(m => m.With(nodes))], failure);
    }

    internal static IEnumerable<KnownMachine> WithMembers(IReadOnlyList<KnownMachine> nodes, IReadOnlyList<KnownMachine> members) => nodes
        .Select(n => members.Any(m => m.IsControlPlane && m.Address == n.Address) ? n with { IsControlPlane = true } : n)
        .Concat(members.Where(m => !nodes.Any(n => n.Address == m.Address || n.Name == m.Name)));

    /// <exception cref="IOException">The agent does not respond.</exception>
    internal Task<AgentClient> ConnectAsync(KnownMachine machine, CancellationToken cancellationToken) =>
        AgentClient.ConnectAsync(machine.Name, new IPEndPoint(IPAddress.Parse(machine.Address), MachineSpec.AgentPort),
            _known.Kubeconfig("kubelet"), time, cancellationToken);

    internal static MachineStatus Reported(KnownMachine machine, AgentClient agent, AgentReply reply) => new(machine)
    {
        Version = agent.Version,
        ClockOffset = agent.ClockOffset,
        IsJoining = reply.IsJoining,
        Volumes = reply.Volumes,
        Processes = MachineProcesses.Reported(machine, reply.Processes ?? throw new IOException("the report is empty")),
        Connections = [.. (reply.Connections ?? []).Where(c => c is not null && MachineProcesses.IsOf(machine.Name, c.From))],
    };

    internal static async Task<MachineStatus> SilentAsync(KnownMachine machine, IOException error, CancellationToken cancellationToken) =>
        new(machine)
        {
            Failure = error.Message,
            Processes = await MachineProcesses.GuessAsync(machine, cancellationToken).ConfigureAwait(false),
        };

    /// <summary>A machine without a Node still counts while it runs, unless it has been removed or locked out. Otherwise it is forgotten:
    /// if it was only switched off, its kubelet registers again when it starts.</summary>
    internal async Task<MachineStatus?> FindRunningAsync(KnownMachine machine, TimeSpan sample, CancellationToken cancellationToken)
    {
        if (await IsLockedOutAsync(machine.Name, cancellationToken).ConfigureAwait(false) is not { } isLockedOut) return null;
        var status = isLockedOut ? null : await ReadAsync(machine, sample, cancellationToken).ConfigureAwait(false);
        if (status is { Failure: "" }) return status;
        _known.Forget([machine]);
        return null;
    }

    /// <summary>Null if the API does not say.</summary>
    private async Task<bool?> IsLockedOutAsync(string name, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LockLimit);
        try
        {
            await using var admin = cluster.Connect();
            return await admin.Resource<ConfigMap>().FindAsync(ClusterRecord.Namespace, $"locked-out-{name}", limit.Token)
                .ConfigureAwait(false) is not null;
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private async Task<MachineStatus> ReadAsync(KnownMachine machine, TimeSpan sample, CancellationToken cancellationToken)
    {
        if (machine.Name == cluster.Spec.Machine!.Name)
        {
            var processes = await cluster.Monitor.ReadStatusAsync(sample, cancellationToken).ConfigureAwait(false);
            return new MachineStatus(machine)
            {
                IsLocal = true,
                IsJoining = JoinMarker.Exists(cluster.Paths),
                Processes = processes,
                Version = cluster.Spec.Machine.Version,
            };
        }

        try
        {
            using var agent = await ConnectAsync(machine, cancellationToken).ConfigureAwait(false);
            var request = new AgentRequest(AgentRequest.Status, sample.TotalSeconds);
            return Reported(machine, agent, await agent.AskAsync(request, ReportLimit, cancellationToken).ConfigureAwait(false));
        }
        catch (IOException e)
        {
            return await SilentAsync(machine, e, cancellationToken).ConfigureAwait(false);
        }
    }
}
