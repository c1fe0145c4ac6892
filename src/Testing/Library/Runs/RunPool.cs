using MiniKube.Testing.Evidence;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Runs;

/// <summary>Performs the runs of a search, several at a time, and tells the user of each.</summary>
internal sealed class RunPool
{
    /// <summary>A run spends much of its time waiting, even while it is not idle.</summary>
    private const int ActiveRunsPerProcessor = 3;

    private readonly Lock _logging = new();
    private readonly RunSlots _slots = new(Environment.ProcessorCount, ActiveRunsPerProcessor * Environment.ProcessorCount);
    private readonly Runner _runner;
    private readonly SearchListener _listener;
    private readonly Repeater _repeater;

    public RunPool(Runner runner, SearchListener listener, SecretValues secrets)
    {
        _runner = runner;
        _listener = listener;
        _repeater = new(text =>
        {
            lock (_logging) listener.Notice?.Invoke(secrets.Hide(text));
        });
    }

    /// <summary>Performs one run, and repeats it if it has failed for a reason of ours.</summary>
    /// <param name="trial">Null for a run without faults.</param>
    public Task<Outcome> RunAsync(Experiment settings, Trial? trial, CancellationToken cancellationToken) =>
        _repeater.RunAsync(trial is null ? $"a run {FaultChoice.WithoutFaults}" : $"the run with \"{trial.Name}\"",
            () => AttemptAsync(settings, trial, cancellationToken),
            run => !run.WasStalled ? 1 : settings.FailureOf(run) is null ? Repeater.MaxAttemptsIfPassed : Repeater.MaxAttempts,
            cancellationToken);

    /// <summary>Performs one of the two runs without faults with which a search begins, if they cannot run side by side.</summary>
    /// <param name="number">1 or 2.</param>
    public async Task<Outcome> RecordAsync(int number, Experiment settings, CancellationToken cancellationToken)
    {
        if (number == 1)
            _listener.Progress?.Invoke(new(SearchPhase.Recording, 0, 2));
        var outcome = await RunAsync(settings, null, cancellationToken);
        Tell(new(SearchPhase.Recording, number, 2), outcome, settings, null);
        return outcome;
    }

    /// <summary>Runs that only wait make room for others, up to <see cref="ExploreOptions.Parallelism"/>.</summary>
    /// <param name="ended">Gets the index and the outcome of each run as it ends. It is never called concurrently.</param>
    public async Task<Outcome[]> RunAllAsync(SearchPhase phase, Experiment settings, IReadOnlyList<Trial?> trials,
        Action<int, Outcome>? ended, CancellationToken cancellationToken)
    {
        var (outcomes, done) = (new Outcome[trials.Count], 0);
        if (trials.Count > 0) _listener.Progress?.Invoke(new(phase, 0, trials.Count));
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = settings.Options.Parallelism, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, trials.Count, parallel, async (i, token) =>
        {
            outcomes[i] = await RunAsync(settings, trials[i], token);

            // Ctrl-C also reaches the operators, and what follows from that is not a result.
            token.ThrowIfCancellationRequested();
            lock (_logging)
            {
                ended?.Invoke(i, outcomes[i]);
                Tell(new(phase, ++done, trials.Count, trials[i]?.Name), outcomes[i], settings, trials[i]);
            }
        });
        return outcomes;
    }

    private void Tell(SearchProgress progress, Outcome outcome, Experiment settings, Trial? trial)
    {
        var (verdict, text) = progress.Fault is not null && !outcome.Fired ? (Verdict.NotFired, "did not fire")
            : trial is not null && settings.IsAccepted(trial, outcome) ? (Verdict.Accepted, "accepted")
            : (progress.Fault is null ? outcome.Failure : settings.FailureOf(outcome)) is { } failure
            ? (Verdict.Failed, failure.Kind.ToString())
            : (Verdict.Passed, "ok");
        settings.Options.Log?.Invoke($"{progress.Fault ?? FaultChoice.WithoutFaults}: {text}");
        _listener.Progress?.Invoke(progress with { Verdict = verdict });
    }

    private async Task<Outcome> AttemptAsync(Experiment settings, Trial? trial, CancellationToken cancellationToken)
    {
        var (slot, hasStalled) = (await _slots.TakeAsync(cancellationToken), true);
        try
        {
            var outcome = await _runner.RunAsync(settings, trial, slot.Leave, cancellationToken);
            hasStalled = outcome.WasStalled;
            return outcome;
        }
        finally
        {
            slot.End(hasStalled);
        }
    }
}
