using MiniKube.Testing.Exploring.Deciding;

namespace MiniKube.Testing.Exploring.Runs;

/// <summary>Performs the effects of one run on its cluster and its operator. It decides nothing. Several effects may be under way at once.
/// </summary>
internal sealed class RunEffects(RunState run, TestCluster cluster, Observer observer, Supervisor supervisor)
{
    private readonly TaskCompletionSource<InjectedFault> _trialFault = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LoopMeter _loops = new();
    private volatile InjectedFault? _fault;
    private volatile bool _hasFired;

    public IReadOnlyList<SavedKey> Keys { get; private set; } = [];

    /// <summary>Without the times.</summary>
    public Situation Situation => new(supervisor.User)
    {
        IsReady = supervisor.IsReady,
        WhyNotReady = supervisor.WhyNotReady,
        Exits = [.. supervisor.Exits],
        HasFired = _hasFired,
    };

    public async Task AwaitFaultAsync(CancellationToken cancellationToken)
    {
        var fault = await _trialFault.Task.WaitAsync(cancellationToken);
        await fault.WaitUntilFiredAsync(timeout: Timeout.InfiniteTimeSpan, cancellationToken: cancellationToken);
        _hasFired = true;
    }

    /// <summary>Asks about the fault that was injected last.</summary>
    public async Task<bool> HasFiredAsync(CancellationToken cancellationToken) =>
        _fault is { } fault && (await fault.GetStatusAsync(cancellationToken)).Fired > 0;

    public Task MeasureSleepAsync(CancellationToken cancellationToken) =>
        _loops.MeasureAsync(() => !ProcessActivity.IsRunnable(supervisor.ProcessId), cancellationToken);

    public Task PingAsync(CancellationToken cancellationToken) => observer.SequenceAsync(cancellationToken);

    public async Task<Reply> PerformAsync(Effect effect, CancellationToken cancellationToken)
    {
        var reply = effect switch
        {
            AwaitRest wait => await RestAsync(wait, cancellationToken),
            ReadSequence => new SequenceRead(await observer.SequenceAsync(cancellationToken)),
            ReadWrites read => new WritesRead(await observer.WritesAsync(read.After, cancellationToken)),
            ReadWatches => new WatchesRead(await observer.ReadsAsync(supervisor.User, cancellationToken)),
            ReadObjects read => new ObjectsRead(
                await observer.ObjectsAsync(run.Experiment.RandomNames, supervisor.User, read.ScenarioStart, cancellationToken)),
            RunScenario => new Ended(await UserCode.CallAsync(run.Experiment.Scenario, cluster, run.Options, cancellationToken)),
            RunCheck => new Ended(await UserCode.CallAsync(run.Options.Check!, cluster, run.Options, cancellationToken)),
            _ => await ChangeAsync(effect, cancellationToken),
        };
        if (reply is Rested or SequenceRead && !_hasFired && await HasFiredAsync(cancellationToken)) _hasFired = true;
        return reply;
    }

    private async Task<Reply> RestAsync(AwaitRest wait, CancellationToken cancellationToken)
    {
        var watcher = wait.NeedsWatch ? supervisor.User : null;
        var rest = await observer.RestAsync(wait.Quiet, wait.Timeout, watcher, wait.MaxWrites, cancellationToken);
        var isComputing = rest.AtRest && await ProcessActivity.IsComputingAsync(supervisor.ProcessId, cancellationToken);
        return new Rested(rest, isComputing, wait.SeeksLoop ? _loops.LoopAfter(rest, isComputing) : null);
    }

    private async Task<Reply> ChangeAsync(Effect effect, CancellationToken cancellationToken)
    {
        switch (effect)
        {
            case StartOperator:
                supervisor.Start();
                break;
            case StopOperator or ForgetExits:
                if (effect is StopOperator) await supervisor.StopAsync();
                supervisor.Exits.Clear();
                break;
            case ReplaceOperator replace:
                await supervisor.ReplaceAsync(await replace.Next.PrepareAsync(cluster, run.Options.User, cancellationToken));
                break;
            case SaveKeys:
                var writes = await observer.WritesAsync(run.Start, cancellationToken);
                Keys = await SavedKey.ReadAsync(cluster, writes.Where(write => write.User == supervisor.User), cancellationToken);
                break;
            case InjectTrial when run.Trial is { Fault: { } fault } trial:
                _fault = await cluster.InjectAsync(supervisor.User, fault, trial.ToJson(supervisor.User), cancellationToken);
                _trialFault.SetResult(_fault);
                break;
            case InjectFault inject:
                _fault = await cluster.InjectAsync(supervisor.User, inject.Fault, cancellationToken);
                break;
            case ReleaseFault:
                await _fault!.ReleaseAsync(cancellationToken);
                break;
        }

        return new Done();
    }
}
