using System.Diagnostics;
using MiniKube.Benchmarks.Scale.Processes;
using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Cluster.Observation;

namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>Keeps the result of a run up to date, so that it is complete whenever the run ends. Thread-safe.</summary>
/// <param name="changed">Called after each sample. The result does not change meanwhile.</param>
internal sealed class Recorder(RunResult result, Observers observers, RunningProcesses plane, Action<Sample> changed) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ServerCalls _server = new();
    private (Stage Stage, Tally Tally)? _stage;
    private OpenPhase? _phase;
    private (double Requests, double Failed, double Renewals, double Watches) _counts;

    public double Seconds => _clock.Elapsed.TotalSeconds;

    /// <summary>The open watches of pods at the last sample.</summary>
    public int Watches => (int)_counts.Watches;

    /// <summary>Samples until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(cancellationToken)) await SampleAsync(cancellationToken);
    }

    /// <summary>Starts a phase. What has happened since the previous one belongs to this one.</summary>
    /// <param name="done">How many of the phase's nodes or pods have been changed so far.</param>
    public async Task BeginAsync(Stage stage, Phase phase, Func<int> done, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            // The calls of the server's own start do not count.
            if (_stage is null) await ReadServerAsync(observers.Tally.Take(), cancellationToken);
            if (!ReferenceEquals(_stage?.Stage, stage))
            {
                _stage = (stage, new Tally());
                result.Stages.Add(stage);
            }

            stage.Phases.Add(phase);
            phase.Start = Seconds;
            _phase = new OpenPhase(phase, new Tally(), done, _counts);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Stops the clock of the phase, runs its last calls, and takes its last sample.</summary>
    /// <exception cref="TimeoutException">The API server does not serve its metrics.</exception>
    public async Task EndAsync(Func<Task> lastCalls, CancellationToken cancellationToken)
    {
        var phase = _phase!.Phase;
        _phase.End = Seconds;
        await lastCalls();
        if (!await SampleAsync(cancellationToken) && !await SampleAsync(cancellationToken))
            throw new TimeoutException("the API server does not serve its metrics");
        (phase.Connections, phase.Watches, phase.IsComplete) = (plane.CountConnections(), (int)_counts.Watches, true);
    }

    /// <returns>False if the metrics of the API server could not be read. The next sample then includes its calls.</returns>
    public async Task<bool> SampleAsync(CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            if (_phase is null) return false;
            var isRead = await ReadServerAsync(observers.Tally, cancellationToken);
            Record(_stage!.Value.Stage, _stage.Value.Tally, _phase);
            return isRead;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Records what the driver has seen, for a run that has ended early. Nothing else may use the recorder any more.</summary>
    public void Finish()
    {
        if (_phase is { Phase.IsComplete: false }) Record(_stage!.Value.Stage, _stage.Value.Tally, _phase);
    }

    public void Dispose() => _gate.Dispose();

    private async Task<bool> ReadServerAsync(Tally into, CancellationToken cancellationToken)
    {
        if (await observers.ReadAsync("/metrics", cancellationToken) is not { } text) return false;
        _server.Read(text, into);
        var metrics = new MetricsText(text);
        _phase?.Phase.Threads = Math.Max(_phase.Phase.Threads, (int)Sum("dotnet_threadpool_threads", _ => true));
        const string Total = "apiserver_request_total";
        _counts = (Sum(Total, _ => true), Sum(Total, l => Has(l, "code=\"5") || Has(l, "code=\"429")),
            Sum(Total, l => Has(l, "\"leases\"") && Has(l, "code=\"200") && (Has(l, "\"PUT\"") || Has(l, "\"UPDATE\""))),
            Sum("apiserver_longrunning_requests", l => Has(l, "resource=\"pods\"") && Has(l, "\"WATCH\"")));
        return true;

        double Sum(string name, Func<string, bool> includes) => metrics.Sum(name, includes) ?? 0;

        static bool Has(string labels, string text) => labels.Contains(text, StringComparison.Ordinal);
    }

    private void Record(Stage stage, Tally ofStage, OpenPhase open)
    {
        var (window, overdue, phase) = (observers.Tally.Take(), new Tally(), open.Phase);
        observers.Pods.AddOverdue(overdue);
        observers.Calls.AddOverdue(overdue);

        if (phase.IsJudged) stage.Figures = new Tally().Add(ofStage.Add(window)).Add(overdue).Figures();
        phase.Slowest = Slowest(new Tally().Add(open.Tally.Add(window)).Add(overdue));
        (phase.Seconds, phase.Done) = ((open.End ?? Seconds) - phase.Start, Math.Clamp(open.Done(), 0, phase.Wanted));
        phase.RequestRate = (_counts.Requests - open.Counts.Requests) / (Seconds - phase.Start);
        phase.RenewalRate = (_counts.Renewals - open.Counts.Renewals) / (Seconds - phase.Start);
        phase.FailedRequests = (long)(_counts.Failed - open.Counts.Failed);
        var (usage, peak) = plane.Usage.Take();
        stage.PeakMegabytes = Math.Max(stage.PeakMegabytes, peak);
        var (running, existing) = (observers.Pods.Running, observers.Pods.Existing);
        if (stage.Figures.Count > 0 && stage.Figures.TrueForAll(figure => figure.IsMet))
            stage.HeldUpTo = Math.Max(stage.HeldUpTo, running);
        result.LostNodes = observers.Nodes.Lost;
        result.Samples.Add(new Sample(Seconds, phase.Name, observers.Nodes.Ready, existing, running, Slowest(window.Add(overdue)), usage));
        changed(result.Samples[^1]);
    }

    private static List<Figure> Slowest(Tally tally) => [.. tally.Figures().DistinctBy(figure => figure.Measure)];

    private sealed record OpenPhase(Phase Phase, Tally Tally, Func<int> Done,
        (double Requests, double Failed, double Renewals, double Watches) Counts)
    {
        public double? End { get; set; }
    }
}
