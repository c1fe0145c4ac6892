using MiniKube.Testing.Connecting;
using MiniKube.Testing.Deciding;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing.Runs;

/// <summary>Performs single runs of the scenario, each in a cluster of its own.</summary>
/// <param name="secrets">Gets the values of each run's Secrets.</param>
internal sealed class Runner(SearchSubject subject, SecretValues secrets, WaitNotices? waits)
{
    /// <param name="trial">Null for a run without faults.</param>
    /// <param name="idle">Called when the run only waits from now on, perhaps more than once.</param>
    /// <exception cref="SearchException">The user's input is at fault.</exception>
    public async Task<Outcome> RunAsync(Experiment experiment, Trial? trial, Action idle, CancellationToken cancellationToken)
    {
        var options = experiment.Options;
        var name = trial is null ? $"The run {FaultChoice.WithoutFaults}" : $"The run with \"{trial.Name}\"";
        using var waiter = waits?.Follow(name, "its cluster to start");

        // 1. Copy the cluster, and prepare it for the operator.
        await using var cluster = await subject.Template.CopyAsync(cancellationToken);
        cluster.WaitingFor = waiter is null ? null : waiter.WaitFor;
        var openLauncher = await Launcher.PrepareAsync(subject.Operator, cluster, options.User, cancellationToken);
        await UserCode.SetUpAsync(cluster, experiment, cancellationToken);
        foreach (var key in trial is { Point.IsOfStart: true } ? [] : experiment.Keys)
            await key.WriteAsync(cluster, cancellationToken);

        // 2. Put the parts of the run together.
        var launcher = await openLauncher();
        var observer = new Observer(cluster.Api, options.Ignore);
        var clock = new RunClock();
        await using var supervisor = new Supervisor(experiment, cluster, launcher, observer, clock);
        await supervisor.ReportAsync();
        var start = await observer.SequenceAsync(cancellationToken);
        var state = new RunState(experiment, trial, start, cluster.Options.WaitTimeout.OrInfinite()) { Secrets = secrets };
        var effects = new RunEffects(subject, state, cluster, observer, supervisor);
        var recorder = new RunRecorder(state, cluster, observer, supervisor);
        var loop = new RunLoop(state, effects, clock, recorder.ScenarioOutput, idle, cluster.WaitingFor);
        cluster.SearchRun = loop;
        waiter?.Details = () => recorder.LatestAsync(cancellationToken);

        // 3. Run the operator and the scenario with the fault. The fault of an upgrade is injected when the new release starts.
        if (options.UpgradeStep is null)
            await effects.PerformAsync(new InjectTrial(), cancellationToken);
        if (await loop.RunAsync(cancellationToken) is not Finish end)
        {
            if (clock.HasStalled)
                throw new TimeoutException("the machine stood still while the operator was starting");
            throw await recorder.StartErrorAsync(cancellationToken);
        }

        // 4. Keep what the search needs when the cluster is gone.
        var hasFired = await effects.HasFiredAsync(cancellationToken);
        var outcome = await recorder.OutcomeAsync(end.State, end.Failure, hasFired, cancellationToken);
        return outcome with { Keys = effects.Keys, WasStalled = clock.HasStalled };
    }
}
