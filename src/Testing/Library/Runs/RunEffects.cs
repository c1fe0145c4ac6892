using MiniKube.Testing.Connecting;
using MiniKube.Testing.Deciding;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Inputs;

namespace MiniKube.Testing.Runs;

/// <summary>Performs the effects of one run on its cluster and its operator. It decides nothing. Several effects may be under way at once.
/// </summary>
internal sealed class RunEffects(SearchSubject subject, RunState run, TestCluster cluster, Observer observer, Supervisor supervisor)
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

    public async Task<Reply> PerformAsync(ClusterEffect effect, CancellationToken cancellationToken)
    {
        var reply = effect switch
        {
            AwaitRest wait => await RestAsync(wait, cancellationToken),
            ReadSequence => new SequenceRead(await observer.SequenceAsync(cancellationToken)),
            ReadWrites read => new WritesRead(await observer.WritesAsync(read.After, cancellationToken)),
            ReadWatches => new WatchesRead(await observer.ReadsAsync(supervisor.User, cancellationToken)),
            ReadObjects read => new ObjectsRead(
                await observer.ObjectsAsync(run.Experiment.RandomNames, supervisor.User, read.ScenarioStart, cancellationToken)),
            RunScenario => new Ended(await UserCode.CallAsync(subject.Scenario, cluster, run.Options, cancellationToken)),
            RunCheck => new Ended(await UserCode.CallAsync(run.Options.Check!, cluster, run.Options, cancellationToken)),
            StartOperator => DoneAfter(supervisor.Start),
            StopOperator => await DoneAfterAsync(StopOperatorAsync()),
            ForgetExits => DoneAfter(supervisor.Exits.Clear),
            ReplaceOperator => await DoneAfterAsync(ReplaceOperatorAsync(cancellationToken)),
            SaveKeys => await DoneAfterAsync(SaveKeysAsync(cancellationToken)),
            InjectTrial => await DoneAfterAsync(InjectTrialAsync(cancellationToken)),
            InjectFault inject => await DoneAfterAsync(InjectAsync(inject.Fault, cancellationToken)),
            ReleaseFault => await DoneAfterAsync(_fault!.ReleaseAsync(cancellationToken)),
        };
        if (reply is Rested or SequenceRead && !_hasFired && await HasFiredAsync(cancellationToken)) _hasFired = true;
        return reply;
    }

    private static Done DoneAfter(Action change)
    {
        change();
        return new Done();
    }

    private static async Task<Done> DoneAfterAsync(Task change)
    {
        await change;
        return new Done();
    }

    private async Task<Reply> RestAsync(AwaitRest wait, CancellationToken cancellationToken)
    {
        var watcher = wait.NeedsWatch ? supervisor.User : null;
        var rest = await observer.RestAsync(wait.Quiet, wait.Timeout, watcher, wait.MaxWrites, cancellationToken);
        var isComputing = rest.AtRest && await ProcessActivity.IsComputingAsync(supervisor.ProcessId, cancellationToken);
        return new Rested(rest, isComputing, wait.SeeksLoop ? _loops.LoopAfter(rest, isComputing) : null);
    }

    private async Task StopOperatorAsync()
    {
        await supervisor.StopAsync();
        supervisor.Exits.Clear();
    }

    private async Task ReplaceOperatorAsync(CancellationToken cancellationToken) =>
        await supervisor.ReplaceAsync(await Launcher.PrepareAsync(subject.NextOperator!, cluster, run.Options.User, cancellationToken));

    private async Task SaveKeysAsync(CancellationToken cancellationToken)
    {
        var writes = await observer.WritesAsync(run.Start, cancellationToken);
        Keys = await SavedKey.ReadAsync(cluster, writes.Where(write => write.User == supervisor.User), cancellationToken);
    }

    private async Task InjectTrialAsync(CancellationToken cancellationToken)
    {
        if (run.Trial?.Fault is null)
            return;

        _fault = await cluster.InjectAsync(run.Trial.Fault, run.Trial.ToSpec(supervisor.User), cancellationToken);
        _trialFault.SetResult(_fault);
    }

    private async Task InjectAsync(Fault fault, CancellationToken cancellationToken) =>
        _fault = await cluster.InjectAsync(supervisor.User, fault, cancellationToken);
}
