using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>Runs trials. Each method returns one outcome for each trial: empty if it has passed, null if it could not be tried, and
/// otherwise why it has failed.</summary>
public sealed class TrialRunner(LocalCluster cluster, TimeProvider time)
{
    private const int MaxAttempts = 3;
    private const int MaxTrials = 256;
    private const int MaxText = 200;
    private static readonly TimeSpan AttemptLimit = TimeSpan.FromSeconds(2);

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

    private Task<string?[]> RunAsync(IEnumerable<Trial> trials, int? node, Func<Trial?, bool> admits,
        CancellationToken cancellationToken) => Task.WhenAll(trials.Select((trial, i) =>
            i < MaxTrials && admits(trial) ? TryAsync(trial, node, cancellationToken) : Task.FromResult<string?>(null)));

    private async Task<string?> TryAsync(Trial trial, int? node, CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(trial.Address, out var address) || trial.Port is < 1 or > ushort.MaxValue) return null;
        var target = new IPEndPoint(address, trial.Port);
        if (trial.Kind == TrialKind.FreePort) return IsListening(target) ? "in use" : "";
        var pid = trial.Pod is null ? node : ProcessNetwork.FindInPod(trial.Pod);
        if (trial.Pod is not null && pid is null) return null;
        for (var attempt = 1; ; attempt++)
        {
            var outcome = await AttemptAsync(trial.Kind, target, pid, cancellationToken).ConfigureAwait(false);
            if (string.IsNullOrEmpty(outcome) || attempt == MaxAttempts) return outcome;
        }
    }

    private async Task<string?> AttemptAsync(TrialKind kind, IPEndPoint target, int? pid, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var isLookup = kind is TrialKind.Lookup or TrialKind.Forward;
        try
        {
            using var socket = ProcessNetwork.Open(pid, target.AddressFamily, isLookup ? SocketType.Dgram : SocketType.Stream);
            limit.CancelAfter(AttemptLimit);
            await socket.ConnectAsync(target, limit.Token).ConfigureAwait(false);
            if (!isLookup) return "";
            await socket.SendAsync(kind == TrialKind.Forward ? NameQuery.RootMessage() : NameQuery.Message(), limit.Token)
                .ConfigureAwait(false);
            var reply = new byte[512];
            var length = await socket.ReceiveAsync(reply, limit.Token).ConfigureAwait(false);
            return kind == TrialKind.Forward ? NameQuery.RootFailureOf(reply.AsSpan(0, length))
                : NameQuery.FailureOf(reply.AsSpan(0, length), IPAddress.Parse(cluster.Spec.KubernetesService));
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

    private static bool IsListening(IPEndPoint target) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
        .Any(l => l.Port == target.Port && ((IPAddress[])[target.Address, IPAddress.Any, IPAddress.IPv6Any]).Contains(l.Address));
}
