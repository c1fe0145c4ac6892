using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Local;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>One search for the bugs of an operator. <see cref="RunAsync"/> tells the whole story.</summary>
internal sealed class Search
{
    /// <summary>The number of further runs without faults that tell a difference from noise. A race may show only in a few runs, so there
    /// are more if a suspect differs in a word.</summary>
    private const int Controls = 2, ControlsForWords = 6;

    private readonly TestOperator _operator;
    private readonly ExploreOptions _options;
    private readonly SearchListener _listener;
    private readonly SecretValues _secrets;
    private readonly RunPool _pool;

    /// <summary>Null until the runs without faults have ended.</summary>
    private volatile SearchState? _state;

    /// <param name="secrets">The values to hide in reports. The search adds those of its runs.</param>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    public Search(SearchSubject subject, ExploreOptions options, SearchListener listener, SecretValues secrets)
    {
        options.Validate();
        if (options.User is not null && subject.Operator.Program is not null)
            throw new ArgumentException("A local program has the service account of its pod, so User cannot be set.", nameof(options));

        _operator = subject.Operator;
        _options = options;
        _listener = listener;
        _secrets = secrets;
        _pool = new RunPool(new Runner(subject, secrets, listener.Waits), listener, secrets);
    }

    /// <summary>The result so far. It can be read while the search runs, and after it has thrown.</summary>
    public ExploreResult Result => _state is { } state ? new ResultBuilder(state, _secrets).Build() : new();

    /// <exception cref="SearchException">The operator or the scenario does not work even without faults, or no fault fires.</exception>
    /// <exception cref="TestClusterException">The options leave no fault, or MiniKube cannot finish a run.</exception>
    public async Task<ExploreResult> RunAsync(CancellationToken cancellationToken)
    {
        var options = LimitParallelism(_options);

        // 1. Run the scenario without faults, to learn what a right run looks like. A wrong choice of faults is refused after two runs.
        var recorder = new BaselineRecorder(_pool);
        var baseline = await recorder.BeginAsync(options, cancellationToken);
        if (baseline is { Reference.Failure: null, Race: not { HasWords: true } }) _ = SearchPlan.For(baseline, options);
        if (!options.OnlyLists) baseline = await recorder.CompleteAsync(baseline, cancellationToken);
        _state = SearchState.Of(baseline);
        if (baseline.Reference.Failure is not null)
        {
            // The upgrade breaks the cluster by itself, so there is no state to compare other runs with.
            _state = _state with { Confirmed = [] };
            return Result;
        }

        if (!options.OnlyLists) baseline.RequireAlike();

        // 2. Plan faults at the writes and reads of those runs.
        var plan = SearchPlan.For(baseline, options);
        _state = _state with { Attempts = plan.Attempts, NotApplied = plan.NotApplied };
        foreach (var notice in plan.Notices)
            _listener.Notice?.Invoke(notice);
        if (options.OnlyLists) return Result;

        // 3. Run the scenario once with each fault. A run that ends differently is a suspect.
        _state = await new TrialRunner(_pool, _listener).RunAllAsync(_state, latest => _state = latest, cancellationToken);

        // 4. If there are suspects, run without faults again. What differs there too is noise, or a race.
        if (_state.Suspects.Count > 0)
        {
            var noFaults = new Trial?[_state.MayHideRace ? ControlsForWords : Controls];
            var controls = await _pool.RunAllAsync(SearchPhase.Controlling, _state.Experiment, noFaults, null, cancellationToken);
            _state = _state.WithControls(controls);
        }

        // 5. Repeat the remaining suspects with more patience, and then restart the operator. Those that fail again are the findings.
        var findings = await new Confirmation(_pool).RunAsync(_state.Experiment, _state.Suspects, cancellationToken);
        _state = _state with { Confirmed = findings };
        return Result;
    }

    /// <summary>Lets only one operator run at a time if several would need the same ports.</summary>
    private ExploreOptions LimitParallelism(ExploreOptions options)
    {
        if (options.Parallelism == 1 || _operator.Program is null)
            return options;

        var reason = LocalPod.WhyOneAtATime(_operator.Program);
        if (reason is null)
            return options;

        _listener.Notice?.Invoke(reason);
        return options with { Parallelism = 1 };
    }
}
