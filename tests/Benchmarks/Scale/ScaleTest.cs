using MiniKube.Benchmarks.Scale.Load;
using MiniKube.Benchmarks.Scale.Measuring;
using MiniKube.Benchmarks.Scale.Processes;
using MiniKube.Benchmarks.Scale.Results;

namespace MiniKube.Benchmarks.Scale;

/// <summary>The phases of the test, on a control plane that is ready.</summary>
internal sealed class ScaleTest(ScaleOptions options, ScaleLayout layout, RunningProcesses plane, Observers observers, Recorder recorder,
    RunResult result)
{
    /// <summary>Its pods are listed.</summary>
    public const string FirstNamespace = "load-1";

    private readonly WorkloadCalls _calls = new(observers.Calls, observers.Pods);
    private readonly Pace _pace = new(options.Rate, options.MaxStarting);
    private readonly PodWatch _pods = observers.Pods;
    private readonly List<Workload> _created = [];

    private bool Deletes => !options.Skip.Contains(Phase.Delete);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var stage = new Stage(StageKind.Base, options.Nodes, options.Pods);
        var plan = LoadPlan.For(options.Pods, "load");
        await AddNodesAsync(stage, options.Nodes, cancellationToken);
        await CreateAsync(stage, plan, kills: !options.Skip.Contains("kill"), cancellationToken);
        if (!options.Skip.Contains(Phase.Rollout)) await RollOutAsync(stage, LoadPlan.Part(plan, options.Rollout), cancellationToken);
        if (options.Grow > 0) stage = await GrowAsync(stage, cancellationToken);
        if (Deletes) await DeleteAsync(stage, cancellationToken);
        stage.IsComplete = true;
    }

    private Task AddNodesAsync(Stage stage, int nodes, CancellationToken cancellationToken)
    {
        var pool = stage.Kind == StageKind.Base ? 1 : result.Stages.Count + 1;
        return PhaseAsync(stage, new Phase(Phase.Nodes, nodes), () => observers.Nodes.Ready - (stage.Nodes - nodes), done =>
        {
            plane.Start(layout.Simulator(pool, nodes));
            return Pace.UntilAsync(done, nodes, cancellationToken);
        }, cancellationToken);
    }

    /// <param name="kills">Whether the store's leader is killed when half of the Deployments have been created.</param>
    private async Task CreateAsync(Stage stage, Workload[] plan, bool kills, CancellationToken cancellationToken)
    {
        var (pods, kill) = (plan.Sum(workload => workload.Replicas), Task.CompletedTask);
        _created.AddRange(plan);
        await PhaseAsync(stage, new Phase(Phase.Create, pods), () => _pods.Running - (stage.Pods - pods), async done =>
        {
            await Task.WhenAll(plan.Select(w => w.Namespace).Distinct().Select(ns => _calls.CreateNamespaceAsync(ns, cancellationToken)));
            await _pace.RunAsync(plan, (workload, stop) =>
            {
                if (kills && workload == plan[plan.Length / 2])
                    kill = plane.KillLeaderAsync(() => recorder.Seconds, k => result.Kill = k, stop);
                return _calls.CreateAsync(workload, stop);
            }, done, cancellationToken);
        }, cancellationToken);
        await Pace.UntilAsync(() => kill.IsCompleted ? 1 : 0, 1, cancellationToken);
        await kill;
    }

    private Task RollOutAsync(Stage stage, Workload[] part, CancellationToken cancellationToken) =>
        PhaseAsync(stage, new Phase(Phase.Rollout, part.Sum(workload => workload.Replicas)), () => _pods.Updated, async done =>
        {
            await _pace.RunAsync(part, _calls.RollOutAsync, done, cancellationToken);
            await Pace.UntilAsync(() => -_pods.Existing, -stage.Pods, cancellationToken); // until the old pods are gone
        }, cancellationToken);

    private Task DeleteAsync(Stage stage, CancellationToken cancellationToken) =>
        PhaseAsync(stage, new Phase(Phase.Delete, stage.Pods), () => stage.Pods - _pods.Existing,
            done => _pace.RunAsync(_created, _calls.DeleteAsync, done, cancellationToken), cancellationToken);

    /// <summary>Adds steps while the last one meets the objectives.</summary>
    /// <returns>The stage that the deletion belongs to. That of a grown cluster does not count for the size that was asked for.</returns>
    private async Task<Stage> GrowAsync(Stage first, CancellationToken cancellationToken)
    {
        var (last, pods) = (first, options.Grow * LoadPlan.PodsPerNode);
        while (Verdict.Meets(last with { IsComplete = true }) && (result.EndOfGrowth = ObstacleAfter(last, pods)) is null)
        {
            last.IsComplete = true;
            last = new Stage(StageKind.Growth, last.Nodes + options.Grow, last.Pods + pods);
            await AddNodesAsync(last, options.Grow, cancellationToken);
            await CreateAsync(last, LoadPlan.For(pods, $"step{result.Stages.Count - 1}"), kills: false, cancellationToken);
        }

        if (ReferenceEquals(last, first)) return first;
        last.IsComplete = true;
        return new Stage(StageKind.Deletion, last.Nodes, last.Pods);
    }

    /// <summary>A step is begun only if it and the deletion would end in time at the rate of the last creation.</summary>
    private string? ObstacleAfter(Stage last, int pods)
    {
        if (OpenFiles.NeededFor(last.Nodes + options.Grow) > OpenFiles.Limit()) return "the limit of open files is too low";
        if (result.Stages.Count == ScaleLayout.MaxSimulators) return "it has taken as many steps as there are ranges of addresses";
        var creation = last.Phases.First(phase => phase.Name == Phase.Create);
        var needed = creation.Seconds / creation.Wanted * (pods + (Deletes ? last.Pods + pods : 0));
        return recorder.Seconds + needed > options.TimeLimit.TotalSeconds ? "the time limit leaves no room for another step" : null;
    }

    private async Task PhaseAsync(Stage stage, Phase phase, Func<int> done, Func<Func<int>, Task> run, CancellationToken cancellationToken)
    {
        await recorder.BeginAsync(stage, phase, done, cancellationToken);
        await run(done);
        await recorder.EndAsync(() => observers.ListAsync(FirstNamespace, cancellationToken), cancellationToken);
    }
}
