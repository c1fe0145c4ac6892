using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Traces;

/// <summary><c>mk apply --trace</c>: waits until the applied changes are done or stuck, and prints them. Create it before applying.
/// </summary>
internal sealed class AppliedTraces
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>A proxy may wait for a second before it writes the rules for a pod that has become ready.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

    private readonly List<string> _subjects = [];
    private readonly ClusterTraces _traces;
    private readonly TimeProvider _time;
    private readonly DateTimeOffset _began;

    /// <exception cref="CommandException">The session's cluster records nothing here.</exception>
    public AppliedTraces(ApiSession session, KindTable kinds, TimeProvider time)
    {
        (_traces, _time, _began) = (new ClusterTraces(kinds, ClusterPaths.From(null), time), time, time.GetUtcNow());
        var paths = _traces.Cluster.Paths;
        if (KubeConfigFile.Load(paths.AdminKubeconfig, null).Server != session.Client.Server)
            throw new CommandException($"--trace follows the cluster in {paths.Root}, but this request would go to "
                + $"{session.Client.Server.Authority}; choose its context, or another state folder with MK_STATE");
    }

    public void Add(ObjectAddress address) => _subjects.Add(ClusterTraces.SubjectOf(address.Type, address.Namespace, address.Name));

    public async Task PrintAsync(CancellationToken cancellationToken)
    {
        if (_subjects.Count == 0) return;
        await Console.Error.WriteLineAsync("Following the change until it is done or stuck…", CancellationToken.None);
        var traces = await WaitAsync(cancellationToken);
        foreach (var trace in traces) await Console.Out.WriteAsync("\n" + TraceText.Of(trace), CancellationToken.None);
        if (traces.Length == 0) await Console.Out.WriteLineAsync("No change was recorded. `mk trace TYPE/NAME` shows the previous one.",
            CancellationToken.None);
        if (traces.Length < 2) return;
        await Console.Out.WriteLineAsync(CancellationToken.None);
        foreach (var trace in traces) await Console.Out.WriteLineAsync($"{trace.Subject}: {trace.Summary}", CancellationToken.None);
    }

    private async Task<TraceView[]> WaitAsync(CancellationToken cancellationToken)
    {
        for (var applied = _time.GetUtcNow(); ;)
        {
            await Task.Delay(Pause, _time, cancellationToken);
            var (now, graph) = (_time.GetUtcNow(), _traces.Read());
            var changes = _subjects.Distinct().SelectMany(subject => graph.ChangesOf(subject).Take(1))
                .Where(request => request.Record.Start >= _began).Select(request => new Change(request))
                .Select(change => (Change: change, Outcome: _traces.OutcomeOf(change, graph))).ToList();
            var isSettled = now - applied >= Quiet && changes.All(c => c.Outcome.State is not (ChangeState.Running or ChangeState.Done)
                || (c.Outcome.State == ChangeState.Done && c.Change.After.All(s => s.Record.Duration is not null && now - s.End >= Quiet)));
            if (isSettled || now - applied >= MaxWait)
                return [.. changes.Select(c => TraceView.Of(c.Change, c.Outcome, graph, showsAll: false))];
        }
    }
}
