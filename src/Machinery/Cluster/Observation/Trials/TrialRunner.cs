using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>Runs trials. Each method returns one outcome for each trial: empty if it has passed, null if it could not be tried, and
/// otherwise why it has failed.</summary>
public sealed class TrialRunner(LocalCluster cluster, TimeProvider time)
{
    private const int MaxAttempts = 3;
    private const int MaxText = 200;

    /// <summary>An attempt that has had no answer for this long goes on, while the next one begins.</summary>
    private static readonly TimeSpan AttemptInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The kernel accepts a connection however busy the machine is, but a name server needs CPU time to answer.</summary>
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(1.5), QueryLimit = TimeSpan.FromSeconds(3);

    /// <param name="node">The pid of a process in the node's network; null if this process is in it.</param>
    public Task<string?[]> RunAsync(IEnumerable<Trial> trials, int? node, CancellationToken cancellationToken) =>
        RunAsync(trials, node, _ => true, cancellationToken);

    /// <summary>Has the agent of a machine run the trials.</summary>
    /// <exception cref="IOException">It does not respond, or is of a version without trials.</exception>
    public async Task<string?[]> AskAsync(KnownMachine machine, IReadOnlyList<Trial> trials, CancellationToken cancellationToken)
    {
        using var agent = await new SurveyReader(cluster, time).ConnectAsync(machine, cancellationToken).ConfigureAwait(false);
        var request = new AgentRequest(AgentRequest.Try) { Trials = trials };
        var reply = await agent.AskAsync(request, SurveyReader.ReportLimit, cancellationToken).ConfigureAwait(false);
        return [.. trials.Select((_, i) => reply.Outcomes?.ElementAtOrDefault(i) is { } text ? LongText.Shorten(text, MaxText) : null)];
    }

    /// <summary>The agent's side of <see cref="AskAsync"/>. Addresses outside the cluster are not tried.</summary>
    public Task<string?[]> AnswerAsync(IEnumerable<Trial> trials, CancellationToken cancellationToken)
    {
        var machines = new KnownMachines(cluster).Read();
        return RunAsync(trials, null, trial => trial?.IsWithin(cluster.Spec, machines) == true, cancellationToken);
    }

    private Task<string?[]> RunAsync(IEnumerable<Trial> trials, int? node, Func<Trial?, bool> admits, CancellationToken cancellationToken)
    {
        var pods = new Lazy<ILookup<string, ProcessStat>>(PodProcesses.Read);
        return Task.WhenAll(trials.Select((trial, i) =>
            i < Trial.MaxPerNode && admits(trial) ? TryAsync(trial, node, pods, cancellationToken) : Task.FromResult<string?>(null)));
    }

    private async Task<string?> TryAsync(Trial trial, int? node, Lazy<ILookup<string, ProcessStat>> pods,
        CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(trial.Address, out var address) || trial.Port is < 1 or > ushort.MaxValue) return null;
        var target = new IPEndPoint(address, trial.Port);
        if (trial.Kind == TrialKind.FreePort) return IsListening(target) ? "in use" : "";

        var sandboxes = ((string?[])[trial.Pod, trial.Target]).OfType<string>().Select(pod => pods.Value[pod].FirstOrDefault()).ToList();
        if (sandboxes.Contains(null)) return null;

        var pid = trial.Pod is null ? node : sandboxes[0]!.Pid;
        var outcome = await RepeatAsync(trial.Kind, target, pid, cancellationToken).ConfigureAwait(false);

        // A pod that has ended meanwhile has lost its network for a good reason.
        return sandboxes.TrueForAll(sandbox => ProcessStat.Read(sandbox!.Pid) is { IsAlive: true }) ? outcome : null;
    }

    private async Task<string?> RepeatAsync(TrialKind kind, IPEndPoint target, int? pid, CancellationToken cancellationToken)
    {
        using var others = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var attempts = Enumerable.Range(0, MaxAttempts).Select(async earlier =>
        {
            await Task.Delay(earlier * AttemptInterval, time, others.Token).ConfigureAwait(false);
            return await AttemptAsync(kind, target, pid, others.Token).ConfigureAwait(false);
        });

        string? outcome = null;
        await foreach (var attempt in Task.WhenEach(attempts).ConfigureAwait(false))
        {
            outcome = await attempt.ConfigureAwait(false);
            if (string.IsNullOrEmpty(outcome)) break;
        }

        await others.CancelAsync().ConfigureAwait(false);
        return outcome;
    }

    private async Task<string?> AttemptAsync(TrialKind kind, IPEndPoint target, int? pid, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var isLookup = kind is TrialKind.Lookup or TrialKind.Forward;
        try
        {
            using var socket = Open(pid, target.AddressFamily, isLookup ? SocketType.Dgram : SocketType.Stream);
            limit.CancelAfter(isLookup ? QueryLimit : ConnectLimit);
            await socket.ConnectAsync(target, limit.Token).ConfigureAwait(false);
            if (!isLookup) return "";
            await socket.SendAsync(kind == TrialKind.Forward ? NameQuery.RootMessage() : NameQuery.Message(), limit.Token)
                .ConfigureAwait(false);
            var reply = new byte[512];
            var length = await socket.ReceiveAsync(reply, limit.Token).ConfigureAwait(false);
            return kind == TrialKind.Forward ? NameQuery.RootFailureOf(reply.AsSpan(0, length))
                : NameQuery.FailureOf(reply.AsSpan(0, length), IPAddress.Parse(cluster.Spec.KubernetesService));
        }
        catch (SocketException e) when (kind == TrialKind.Knock && e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return "";
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.NetworkUnreachable ? Trial.NoRoute : e.Message.ToLowerInvariant();
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Trial.NoResponse;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <param name="pid">A process in the network namespace of the socket; null for this process.</param>
    private static Socket Open(int? pid, AddressFamily family, SocketType type)
    {
        var protocol = type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp;
        return pid is null ? new Socket(family, type, protocol) : NamespaceSockets.Open($"/proc/{pid}/ns/net", family, type, protocol);
    }

    private static bool IsListening(IPEndPoint target) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
        .Any(l => l.Port == target.Port && ((IPAddress[])[target.Address, IPAddress.Any, IPAddress.IPv6Any]).Contains(l.Address));
}
