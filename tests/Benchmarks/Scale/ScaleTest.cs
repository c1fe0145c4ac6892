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

    /// <summary>The pods that are replaced in a second, each of which is two changes. It is a little above the rate that is required,
    /// because the phase also includes the start of its last pods.</summary>
    private const double ChurnRate = Objective.Churn / 2 * 1.1;

    private readonly WorkloadCalls _calls = new(observers.Calls, observers.Pods);
    private readonly Pace _pace = new(options.Rate, options.MaxStarting);
    private readonly PodWatch _pods = observers.Pods;
    private readonly List<Workload> _created = [];

    private bool Deletes => !options.Skip.Contains(Phase.Delete) && options.Save.Length == 0;

    private bool Churns => !options.Skip.Contains(Phase.Churn);

    private bool Kills => !options.Skip.Contains("kill");

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var plan = LoadPlan.For(options.Pods, "load");
        var stage = new Stage(result.IsLoaded ? StageKind.Full : StageKind.Base, options.Nodes, options.Pods);
        await (result.IsLoaded ? ResumeAsync(stage, plan, cancellationToken) : FillAsync(stage, plan, cancellationToken));
        if (Churns)
        {
            stage = result.IsLoaded ? stage : Follow(stage, StageKind.Full);
            await ChurnAsync(stage, cancellationToken);
        }

        if (options.Grow > 0) stage = await GrowAsync(stage, cancellationToken);
        if (Deletes)
        {
            stage = stage.Kind == StageKind.Base ? stage : Follow(stage, StageKind.Deletion);
            await DeleteAsync(stage, cancellationToken);
        }

        stage.IsComplete = true;
    }

    /// <summary>Completes a stage, and returns the next one for a cluster of the same size.</summary>
    private static Stage Follow(Stage last, StageKind kind)
    {
        last.IsComplete = true;
        return new Stage(kind, last.Nodes, last.Pods);
    }

    private async Task FillAsync(Stage stage, Workload[] plan, CancellationToken cancellationToken)
    {
        await AddNodesAsync(stage, options.Nodes, cancellationToken);
        await CreateAsync(stage, plan, kills: Kills && !Churns, cancellationToken);
        if (options.Skip.Contains(Phase.Rollout)) return;
        await ReplaceAsync(stage, Phase.Rollout, LoadPlan.Part(plan, options.Rollout), _pace, kills: false, cancellationToken);
    }

    /// <summary>The controllers start when all nodes are back, because they would take the others for dead. A first rollout then shows
    /// that they and the scheduler have read the cluster.</summary>
    private Task ResumeAsync(Stage stage, Workload[] plan, CancellationToken cancellationToken) =>
        PhaseAsync(stage, new Phase(Phase.Resume, stage.Nodes) { IsJudged = false }, () => recorder.Watches, async done =>
        {
            _created.AddRange(plan);
            plane.Start(layout.Simulator(1, stage.Nodes));
            await Pace.UntilAsync(done, stage.Nodes, cancellationToken);
            plane.Start(layout.ControllerManager());
            await Pace.UntilAsync(() => _pods.Running, 1, cancellationToken);
            _pods.BeginRollout();
            await _pace.RunAsync([plan.MinBy(w => w.Replicas)!], _calls.RollOutAsync, () => _pods.Updated, cancellationToken);
            await Pace.UntilAsync(() => -Math.Abs(_pods.Existing - stage.Pods), 0, cancellationToken);
        }, cancellationToken);

    private Task ChurnAsync(Stage stage, CancellationToken cancellationToken) =>
        ReplaceAsync(stage, Phase.Churn, LoadPlan.Smallest(_created, (int)(options.Churn.TotalSeconds * ChurnRate)),
            new Pace(ChurnRate, options.MaxStarting), Kills, cancellationToken);

    private Task AddNodesAsync(Stage stage, int nodes, CancellationToken cancellationToken)
    {
        var (pool, phase) = (result.Stages.Count + 1, new Phase(Phase.Nodes, nodes));
        return PhaseAsync(stage, phase, () => observers.Nodes.Ready - (stage.Nodes - nodes), done =>
        {
            plane.Start(layout.Simulator(pool, nodes));
            return Pace.UntilAsync(done, nodes, cancellationToken);
        }, cancellationToken);
    }

    /// <summary>The churn after a step of growth is judged instead of its creation.</summary>
    private async Task CreateAsync(Stage stage, Workload[] plan, bool kills, CancellationToken cancellationToken)
    {
        var phase = new Phase(Phase.Create, plan.Sum(workload => workload.Replicas)) { IsJudged = stage.Kind == StageKind.Base || !Churns };
        var kill = new HalfwayKill(plan, kills ? KillLeaderAsync : null);
        _created.AddRange(plan);
        await PhaseAsync(stage, phase, () => _pods.Running - (stage.Pods - phase.Wanted), async done =>
        {
            await Task.WhenAll(plan.Select(w => w.Namespace).Distinct().Select(ns => _calls.CreateNamespaceAsync(ns, cancellationToken)));
            await _pace.RunAsync(plan, kill.Before(_calls.CreateAsync), done, cancellationToken);
        }, cancellationToken);
        await kill.WaitAsync(cancellationToken);
    }

    /// <summary>Rolls out Deployments, and waits until their old pods are gone.</summary>
    private async Task ReplaceAsync(Stage stage, string name, Workload[] part, Pace pace, bool kills, CancellationToken cancellationToken)
    {
        var kill = new HalfwayKill(part, kills ? KillLeaderAsync : null);
        var change = kill.Before(name == Phase.Churn ? _calls.ReplaceAsync : _calls.RollOutAsync);
        _pods.BeginRollout();
        await PhaseAsync(stage, new Phase(name, part.Sum(workload => workload.Replicas)), () => _pods.Updated, async done =>
        {
            await pace.RunAsync(part, change, done, cancellationToken);
            await Pace.UntilAsync(() => -_pods.Existing, -stage.Pods, cancellationToken);
        }, cancellationToken);
        await kill.WaitAsync(cancellationToken);
    }

    private Task KillLeaderAsync(CancellationToken cancellationToken) =>
        plane.KillLeaderAsync(() => recorder.Seconds, kill => result.Kill = kill, cancellationToken);

    private Task DeleteAsync(Stage stage, CancellationToken cancellationToken) =>
        PhaseAsync(stage, new Phase(Phase.Delete, stage.Pods), () => stage.Pods - _pods.Existing,
            done => _pace.RunAsync(_created, _calls.DeleteAsync, done, cancellationToken), cancellationToken);

    /// <summary>Adds steps while the last one meets the objectives.</summary>
    /// <returns>The last stage.</returns>
    private async Task<Stage> GrowAsync(Stage last, CancellationToken cancellationToken)
    {
        var pods = options.Grow * LoadPlan.PodsPerNode;
        while (Verdict.Meets(last with { IsComplete = true }) && (result.EndOfGrowth = ObstacleAfter(last, pods)) is null)
        {
            last.IsComplete = true;
            last = new Stage(StageKind.Growth, last.Nodes + options.Grow, last.Pods + pods);
            await AddNodesAsync(last, options.Grow, cancellationToken);
            await CreateAsync(last, LoadPlan.For(pods, $"step{result.Stages.Count - 1}"), kills: false, cancellationToken);
            if (Churns) await ChurnAsync(last, cancellationToken);
        }

        return last;
    }

    /// <summary>A step is begun only if it and the deletion would end in time at the rate of the last creation.</summary>
    private string? ObstacleAfter(Stage last, int pods)
    {
        if (OpenFiles.NeededFor(last.Nodes + options.Grow) > OpenFiles.Limit()) return "the limit of open files is too low";
        if (result.Stages.Count == ScaleLayout.MaxSimulators) return "it has taken as many steps as there are ranges of addresses";
        var creation = result.Stages.SelectMany(stage => stage.Phases).LastOrDefault(phase => phase.Name == Phase.Create);
        var needed = ((creation?.Seconds / creation?.Wanted ?? 1 / Objective.Churn) * (pods + (Deletes ? last.Pods + pods : 0)))
            + (Churns ? options.Churn.TotalSeconds : 0);
        return recorder.Seconds + needed > options.TimeLimit.TotalSeconds ? "the time limit leaves no room for another step" : null;
    }

    private async Task PhaseAsync(Stage stage, Phase phase, Func<int> done, Func<Func<int>, Task> run, CancellationToken cancellationToken)
    {
        await recorder.BeginAsync(stage, phase, done, cancellationToken);
        await run(done);
        await recorder.EndAsync(() => observers.ListAsync(FirstNamespace, cancellationToken), cancellationToken);
    }
}
