using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using MiniKube.Testing.Clusters;
using MiniKube.Testing.Deciding;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Runs;

/// <summary>Gives a <see cref="RunMachine"/> its inputs, one at a time, and has <see cref="RunEffects"/> perform what it decides.</summary>
/// <param name="idle">Called when the run only waits from now on, perhaps more than once.</param>
/// <param name="waitingFor">Null if nobody is to be told what the run waits for.</param>
internal sealed class RunLoop(RunState state, RunEffects effects, RunClock clock, OutputLog scenarioOutput, Action idle,
    Action<string>? waitingFor) : ISearchRun
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50), PingInterval = TimeSpan.FromSeconds(1);

    private readonly RunMachine _machine = new(state);
    private readonly Channel<Input> _inputs = Channel.CreateUnbounded<Input>();
    private readonly Dictionary<Effect, (CancellationTokenSource Stop, Task Task)> _outstanding = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<ScenarioCall, TaskCompletionSource<string?>> _calls = new(ReferenceEqualityComparer.Instance);
    private readonly List<Task> _background = [];
    private volatile Stopwatch? _ping;
    private string? _awaited;

    public Task WaitForRestAsync(TimeSpan quietPeriod, TimeSpan timeout, CancellationToken cancellationToken) =>
        CallAsync(new RestCall(quietPeriod, timeout), cancellationToken);

    public Task WaitBetweenStepsAsync(CancellationToken cancellationToken) => CallAsync(new PauseCall(), cancellationToken);

    public Task UpgradeOperatorAsync(CancellationToken cancellationToken) => CallAsync(new UpgradeCall(), cancellationToken);

    public void AddOutput(string line) => scenarioOutput.Add(line);

    /// <returns>The machine's last effect. An error in any other effect ends the run.</returns>
    public async Task<Effect> RunAsync(CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _background.AddRange([GuardAsync(TickAsync, end.Token), GuardAsync(PingAsync, end.Token), GuardAsync(AwaitFaultAsync, end.Token)]);
        _background.Add(GuardAsync(effects.MeasureSleepAsync, end.Token));
        try
        {
            for (Input input = new Tick(); ; input = await _inputs.Reader.ReadAsync(cancellationToken))
            {
                clock.Advance(_ping?.Elapsed ?? TimeSpan.Zero);
                foreach (var effect in Decide(input, effects.Situation with { Now = clock.Now, Elapsed = clock.Elapsed }))
                {
                    switch (effect)
                    {
                        case ClusterEffect change:
                            Begin(change, end.Token);
                            break;
                        case Cancel cancel when _outstanding.TryGetValue(cancel.Effect, out var cancelled):
                            _background.Add(cancelled.Stop.CancelAsync());
                            break;
                        case Resume resume:
                            ResumeScenario(resume);
                            break;
                        case Finish or GiveUp:
                            return effect;
                    }
                }

                if (state.IsIdle) idle();

                // An effect may have told of a more exact wait, which holds until the machine moves on.
                if (waitingFor is not null && _machine.Awaits is var awaited && awaited != _awaited)
                    waitingFor(_awaited = awaited);
            }
        }
        finally
        {
            _inputs.Writer.Complete();
            await end.CancelAsync();
            await Task.WhenAll(_background.Concat(_outstanding.Values.Select(effect => effect.Task)));
            foreach (var (stop, _) in _outstanding.Values) stop.Dispose();
            foreach (var call in _calls.Values) call.SetCanceled(end.Token);
        }
    }

    private async Task CallAsync(ScenarioCall call, CancellationToken cancellationToken)
    {
        var resumed = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!_inputs.Writer.TryWrite(new Called(call, resumed)))
            throw new OperationCanceledException("The run has ended.");

        var problem = await resumed.Task.WaitAsync(cancellationToken);
        if (problem is not null)
            throw new TimeoutException($"The cluster does not come to rest: {problem}");
    }

    private List<Effect> Decide(Input input, Situation situation) => input switch
    {
        Tick => _machine.Tick(situation),
        Replied replied => Receive(situation, replied),
        Called called => Receive(situation, called),
        ExceptionDispatchInfo error => Rethrow(error),
    };

    private List<Effect> Receive(Situation situation, Replied replied)
    {
        if (_outstanding.Remove(replied.Effect, out var ended))
            ended.Stop.Dispose();
        return _machine.Receive(situation, replied.Effect, replied.Reply);
    }

    private List<Effect> Receive(Situation situation, Called called)
    {
        _calls[called.Call] = called.Resumed;
        return _machine.Receive(situation, called.Call);
    }

    private static List<Effect> Rethrow(ExceptionDispatchInfo error)
    {
        error.Throw();
        return [];
    }

    private void Begin(ClusterEffect effect, CancellationToken cancellationToken)
    {
        var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _outstanding[effect] = (stop, GuardAsync(PerformAsync, stop.Token));

        async Task PerformAsync(CancellationToken token) =>
            _inputs.Writer.TryWrite(new Replied(effect, await effects.PerformAsync(effect, token)));
    }

    private void ResumeScenario(Resume resume)
    {
        if (_calls.Remove(resume.Call, out var call))
            call.SetResult(resume.Problem);
        _inputs.Writer.TryWrite(new Replied(resume, new Done()));
    }

    /// <summary>Hands an error to the loop of inputs, unless the work was cancelled.</summary>
    private async Task GuardAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Run(() => work(cancellationToken), CancellationToken.None);
        }
        catch (Exception e)
        {
            if (!cancellationToken.IsCancellationRequested)
                _inputs.Writer.TryWrite(ExceptionDispatchInfo.Capture(e));
        }
    }

    private async Task TickAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TickInterval);
        while (await timer.WaitForNextTickAsync(cancellationToken)) _inputs.Writer.TryWrite(new Tick());
    }

    private async Task PingAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(PingInterval, cancellationToken);
            _ping = Stopwatch.StartNew();
            await effects.PingAsync(cancellationToken);
            _ping = null;
        }
    }

    private async Task AwaitFaultAsync(CancellationToken cancellationToken)
    {
        if (state.IsFaultOver) return;
        await effects.AwaitFaultAsync(cancellationToken);
        _inputs.Writer.TryWrite(new Tick());
    }

    private union Input(Tick, Replied, Called, ExceptionDispatchInfo);

    /// <summary>Time has passed, or the fault has fired.</summary>
    private sealed record Tick;

    private sealed record Replied(Effect Effect, Reply Reply);

    /// <param name="Resumed">Gets the <see cref="Resume.Problem"/>.</param>
    private sealed record Called(ScenarioCall Call, TaskCompletionSource<string?> Resumed);
}
