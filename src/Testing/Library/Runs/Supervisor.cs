using System.Collections.Concurrent;
using System.Net;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Runs;

/// <summary>Keeps the operator of one run running, as a Deployment would, and tells the host while it is not ready.</summary>
/// <param name="first">It is disposed with this object.</param>
internal sealed class Supervisor(Experiment experiment, TestCluster cluster, Launcher first, Observer observer, RunClock clock)
    : IAsyncDisposable
{
    /// <summary>The lines of the output at which another instance, or the new release, begins.</summary>
    public const string Restarted = "(restarted)", Upgraded = "(upgraded)";

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(100), MaxBackoff = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>How the runtimes of Go, Rust, Java and .NET begin the report of a crash.</summary>
    private static readonly string[] Panics = ["panic: ", "fatal error: ", "thread '", "Exception in thread ", "Unhandled exception"];

    private volatile Launcher _launcher = first;
    private List<string> _earlierWarnings = [];
    private IReadOnlyList<string>? _earlierUncalled;
    private Started? _started;
    private int _starts, _upgrades;
    private volatile bool _isReady;
    private volatile string? _panic, _lastLine;

    public string User => _launcher.User;

    /// <summary>Null for an operator in this process.</summary>
    public int? ProcessId => _launcher.ProcessId();

    public OutputLog Output { get; } = new();

    /// <summary>For each time that the operator has ended by itself, the line that best says why.</summary>
    public ConcurrentQueue<string> Exits { get; } = new();

    /// <summary>The first line with which controller-runtime or client-go has reported a panic. They may go on after it.</summary>
    public string? RecoveredPanic { get; private set; }

    /// <summary>Whether an instance runs, passes its probe, serves its webhooks, and watches what it usually does.</summary>
    public bool IsReady => _isReady;

    /// <summary>Null unless it is the pod that is not ready.</summary>
    public string? WhyNotReady { get => field is null ? null : _launcher.Pod?.WhyNotReady ?? field; private set; }

    /// <summary>What the pods of this run have to warn of, including the pod before an upgrade.</summary>
    public IEnumerable<string> Warnings =>
        _earlierWarnings.Append(_launcher.Pod?.Warning).OfType<string>().Concat(_launcher.Pod?.UnansweredCalls ?? []);

    /// <summary>Returns the names of the answers that have got no call, neither before an upgrade nor after it.</summary>
    public async Task<IReadOnlyList<string>> UncalledAnswersAsync(CancellationToken cancellationToken)
    {
        if (_launcher.Pod is not { } pod) return [];
        var uncalled = await pod.UncalledAnswersAsync(cancellationToken);
        return [.. uncalled.Intersect(_earlierUncalled ?? uncalled)];
    }

    /// <summary>Does not wait until the operator is ready.</summary>
    public void Start()
    {
        _launcher.Pod?.SendAnswerOutputTo(Output.Add);
        var stop = new CancellationTokenSource();
        var token = stop.Token;
        _started = new(stop, Task.Run(() => KeepRunningAsync(token), CancellationToken.None));
    }

    /// <exception cref="SearchException">The operator ignores its token.</exception>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _started, null) is not { } started) return;
        using var stop = started.Stop;
        var stopping = Task.WhenAll(stop.CancelAsync(), started.Running);
        await stopping.WaitAsync(experiment.Options.Timeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stopping.IsCompleted)
            throw new SearchException("The operator goes on after its token was cancelled, so the search cannot crash or stop it.");
    }

    /// <summary>To be called while the operator is stopped. The old program gives up its place before the new one takes it.</summary>
    public async Task ReplaceAsync(Func<Task<Launcher>> open)
    {
        _earlierWarnings = [.. Warnings];
        _earlierUncalled = await UncalledAnswersAsync(CancellationToken.None);
        await DeleteLeasesAsync(CancellationToken.None);
        await _launcher.DisposeAsync();
        (_launcher, _starts) = (await open(), 0);
        _upgrades++;
        Output.Add(Upgraded);
        await ReportAsync();
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await StopAsync();
        }
        finally
        {
            await _launcher.DisposeAsync();
        }
    }

    /// <summary>Tells the host whether the operator is ready. This is never cancelled, so that reports arrive in order.</summary>
    /// <returns>See <see cref="Experiment.DeadWebhooks"/>.</returns>
    public Task<IReadOnlyList<string>> ReportAsync() =>
        observer.SetOperatorAsync(new(User, IsDown: !_isReady, experiment.DeadWebhooks), CancellationToken.None);

    private async Task KeepRunningAsync(CancellationToken stop)
    {
        for (var backoff = FirstBackoff; ; backoff = backoff * 2 < MaxBackoff ? backoff * 2 : MaxBackoff)
        {
            try
            {
                _panic = _lastLine = null;
                await RunInstanceAsync(stop);
                stop.ThrowIfCancellationRequested();
                Output.Add("(ended by itself)");
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                Add($"(threw {e.GetType().Name}: {e.Message})");
            }

            Exits.Enqueue(_panic ?? _lastLine ?? "(no output)");
            await Task.Delay(backoff, stop);
        }
    }

    private async Task RunInstanceAsync(CancellationToken stop)
    {
        // What an instance has left running in the background ends with it.
        using var instance = CancellationTokenSource.CreateLinkedTokenSource(stop);
        if (_starts++ > 0)
        {
            Output.Add(Restarted);
            await DeleteLeasesAsync(stop);
        }

        var readying = BecomeReadyAsync(await observer.ReadsAsync(User, stop), instance.Token);
        try
        {
            await _launcher.RunAsync(Add, instance.Token);
        }
        finally
        {
            await Task.WhenAll(instance.CancelAsync(), readying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _isReady = false;
            await ReportAsync();
        }
    }

    /// <summary>An operator that reads, but lacks one of its usual watches, is taken to be ready after the patience. It may open that
    /// watch only when it needs it, or may poll.</summary>
    /// <param name="before">The reads of earlier instances.</param>
    private async Task BecomeReadyAsync(List<ResourceReads> before, CancellationToken cancellationToken)
    {
        WhyNotReady = "its pod is not ready";
        if (_launcher.Pod is { } pod) await pod.WaitUntilReadyAsync(cancellationToken);
        WhyNotReady = null;
        var usual = experiment.Watched.ElementAtOrDefault(_upgrades) ?? [];
        for (TimeSpan? reading = null; experiment.Watches != false && !(clock.Now - reading >= experiment.Options.Patience);)
        {
            await Task.Delay(PollInterval, cancellationToken);
            var reads = await observer.ReadsAsync(User, cancellationToken);
            var watched = reads.Where(r => r.OpenWatches > 0 && r.Watches > (before.Find(b => b.Resource == r.Resource)?.Watches ?? 0))
                .Select(r => r.Resource).ToHashSet();
            if (watched.Count > 0 && watched.IsSupersetOf(usual)) break;
            if (watched.Count > 0 || (experiment.Watches is null && reads.Count > 0)) reading ??= clock.Now;
        }

        _isReady = true;
        await ReportAsync();
    }

    /// <summary>Deletes the Leases of the previous instance. In a real cluster they expire, and the next one waits for that.</summary>
    private async Task DeleteLeasesAsync(CancellationToken cancellationToken)
    {
        foreach (var lease in await observer.LeasesAsync(User, cancellationToken))
        {
            try
            {
                await cluster.Api.SendAsync(HttpMethod.Delete, lease, null, cancellationToken);
            }
            catch (TestClusterException e) when (e.StatusCode == HttpStatusCode.NotFound)
            {
                // An earlier restart has deleted it.
            }
        }
    }

    private void Add(string line)
    {
        Output.Add(line);
        if (Array.Exists(Panics, start => line.StartsWith(start, StringComparison.Ordinal))) _panic ??= line;
        if (line.Contains("Observed a panic", StringComparison.Ordinal)) RecoveredPanic ??= line;
        var isStackFrame = line is [] or [' ' or '\t', ..] || (_lastLine is not null && !line.Any(char.IsWhiteSpace) && line[0] != '{');
        if (!isStackFrame) _lastLine = line.StartsWith("(exit code ", StringComparison.Ordinal) ? $"{line} {_lastLine}".TrimEnd() : line;
    }

    private sealed record Started(CancellationTokenSource Stop, Task Running);
}
