using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using MiniKube.Testing.Exploring.Deciding;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing.Exploring.Runs;

/// <summary>One run of the scenario in a cluster of its own. It gives a <see cref="RunMachine"/> its inputs, one at a time, and has
/// <see cref="RunEffects"/> perform what the machine decides.</summary>
internal sealed class Run(RunState state, RunEffects effects, RunClock clock, Action idle, Action<string> waitingFor)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50), PingInterval = TimeSpan.FromSeconds(1);

    private readonly RunMachine _machine = new(state);
    private readonly Channel<Func<Situation, List<Effect>>> _inputs = Channel.CreateUnbounded<Func<Situation, List<Effect>>>();
    private readonly Dictionary<Effect, (CancellationTokenSource Stop, Task Task)> _outstanding = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<ScenarioCall, TaskCompletionSource<string?>> _calls = new(ReferenceEqualityComparer.Instance);
    private readonly List<Task> _background = [];
    private volatile Stopwatch? _ping;
    private string? _awaited;

    /// <param name="trial">Null for a run without faults.</param>
    /// <param name="idle">Called when the run only waits from now on, perhaps more than once.</param>
    /// <exception cref="TestClusterException">If the user's input is at fault, it has a <see cref="TestClusterException.Run"/>.</exception>
    public static async Task<Outcome> ExecuteAsync(Experiment experiment, Trial? trial, Action idle, CancellationToken cancellationToken)
    {
        var options = experiment.Options;
        var name = trial is null ? $"The run {RunPool.WithoutFaults}" : $"The run with \"{trial.Name}\"";
        using var waiter = options.Waits?.Follow(name, "its cluster to start");
        await using var cluster = await experiment.Template.CopyAsync(cancellationToken);
        cluster.WaitingFor = what => waiter?.WaitFor(what);
        var open = await experiment.Operator.PrepareAsync(cluster, options.User, cancellationToken);
        await UserCode.SetUpAsync(cluster, experiment, cancellationToken);
        foreach (var key in trial is { Point.IsOfStart: true } ? [] : experiment.Keys) await key.WriteAsync(cluster, cancellationToken);
        var (launcher, observer, clock) = (await open(), new Observer(cluster.Api, options.Ignore), new RunClock());
        await using var supervisor = new Supervisor(experiment, cluster, launcher, observer, clock);
        await supervisor.ReportAsync();
        var state = new RunState(experiment, trial, await observer.SequenceAsync(cancellationToken),
            cluster.Options.WaitTimeout.OrInfinite());
        var effects = new RunEffects(state, cluster, observer, supervisor);
        if (options.UpgradeStep is null) await effects.PerformAsync(new InjectTrial(), cancellationToken);
        var run = new Run(state, effects, clock, idle, cluster.WaitingFor);
        var recorder = new RunRecorder(state, cluster, observer, supervisor);
        waiter?.Details = () => recorder.LatestAsync(cancellationToken);
        run.Serve(cluster, recorder.ScenarioOutput.Add);
        if (await run.DecideAsync(cancellationToken) is not Finish end)
        {
            throw clock.HasStalled ? new TimeoutException("the machine stood still while the operator was starting")
                : await recorder.StartErrorAsync(cancellationToken);
        }

        var hasFired = await effects.HasFiredAsync(cancellationToken);
        var outcome = await recorder.OutcomeAsync(end.State, end.Failure, hasFired, cancellationToken);
        return outcome with { Keys = effects.Keys, WasStalled = clock.HasStalled };
    }

    /// <summary>Makes the scenario's waits inputs of the machine.</summary>
    private void Serve(TestCluster cluster, Action<string> output)
    {
        cluster.ScenarioOutput = output;
        cluster.RestInSearch = (quiet, timeout, token) => RequireRestAsync(new RestCall(quiet, timeout), token);
        cluster.PauseInSearch = token => RequireRestAsync(new PauseCall(), token);
        cluster.ReplaceOperatorInSearch = (next, token) => RequireRestAsync(new UpgradeCall(next), token);
    }

    private async Task RequireRestAsync(ScenarioCall call, CancellationToken cancellationToken)
    {
        if (await CallAsync(call, cancellationToken) is { } problem)
            throw new TimeoutException($"The cluster does not come to rest: {problem}");
    }

    private Task<string?> CallAsync(ScenarioCall call, CancellationToken cancellationToken)
    {
        var resumed = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isOpen = _inputs.Writer.TryWrite(situation =>
        {
            _calls[call] = resumed;
            return _machine.Receive(situation, call);
        });
        return isOpen ? resumed.Task.WaitAsync(cancellationToken) : Task.FromCanceled<string?>(new(canceled: true));
    }

    /// <returns>The machine's last effect. An error in any other effect ends the run.</returns>
    private async Task<Effect> DecideAsync(CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _background.AddRange([GuardAsync(TickAsync, end.Token), GuardAsync(PingAsync, end.Token), GuardAsync(AwaitFaultAsync, end.Token)]);
        _background.Add(GuardAsync(effects.MeasureSleepAsync, end.Token));
        try
        {
            for (Func<Situation, List<Effect>> input = _machine.Tick; ; input = await _inputs.Reader.ReadAsync(cancellationToken))
            {
                clock.Advance(_ping?.Elapsed ?? TimeSpan.Zero);
                foreach (var effect in input(effects.Situation with { Now = clock.Now, Elapsed = clock.Elapsed }))
                {
                    if (effect is Finish or GiveUp) return effect;
                    Begin(effect, end.Token);
                }

                if (state.IsIdle) idle();

                // An effect may have told of a more exact wait, which holds until the machine moves on.
                if (state.Options.Waits is not null && _machine.Awaits is var awaited && awaited != _awaited)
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

    private void Begin(Effect effect, CancellationToken cancellationToken)
    {
        if (effect is Cancel cancel)
        {
            if (_outstanding.TryGetValue(cancel.Effect, out var cancelled)) _background.Add(cancelled.Stop.CancelAsync());
            return;
        }

        if (effect is Resume resume && _calls.Remove(resume.Call, out var call)) call.SetResult(resume.Problem);
        var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _outstanding[effect] = (stop, GuardAsync(async token =>
        {
            var reply = await effects.PerformAsync(effect, token);
            _inputs.Writer.TryWrite(situation =>
            {
                if (_outstanding.Remove(effect)) stop.Dispose();
                return _machine.Receive(situation, effect, reply);
            });
        }, stop.Token));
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
            if (cancellationToken.IsCancellationRequested) return;
            var error = ExceptionDispatchInfo.Capture(e);
            _inputs.Writer.TryWrite(_ =>
            {
                error.Throw();
                return [];
            });
        }
    }

    private async Task TickAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TickInterval);
        while (await timer.WaitForNextTickAsync(cancellationToken)) _inputs.Writer.TryWrite(_machine.Tick);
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
        _inputs.Writer.TryWrite(_machine.Tick);
    }
}
