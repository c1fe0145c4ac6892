using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

/// <summary>A world that does what plans ask for.</summary>
internal sealed class JobWorld(JobSpec spec)
{
    private readonly PodEndTimes _ends = new();
    private int _names;

    public Job Job { get; set; } = new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "job", Uid = "job" },
        Spec = spec with { Template = Template("v1") },
    };

    public List<Pod> Pods { get; } = [];

    public List<(string, string, string)> Events { get; } = [];

    public DateTimeOffset Clock { get; set; } = Now;

    public JobPlan Last { get; private set; } = null!;

    public void Step(bool release = true)
    {
        foreach (var pod in Pods) _ends.Observe(pod, Clock);
        Last = JobPlan.For(Job, [.. Pods.Select(AsKept)], _ends, settled: true, Clock, Last?.Backoff ?? default);
        Job = Job with { Status = Last.Status };
        Events.AddRange(Last.Events);
        foreach (var pod in Last.Release.Where(_ => release).Select(Whole))
            Replace(pod with { Metadata = pod.Metadata! with { Finalizers = [] } });
        foreach (var pod in Last.Delete) Replace(Whole(pod).Deleting());
        foreach (var pod in Last.Create)
        {
            var name = $"p{++_names}";
            Pods.Add(pod with
            {
                Metadata = pod.Metadata! with { Name = name, Uid = name, CreationTimestamp = Clock },
                Status = new PodStatus { Phase = "Running" },
            });
        }
    }

    public void Settle()
    {
        for (var i = 0; i < 5; i++) Step();
    }

    public (string? Reason, string? Message) Verdict(string type) =>
        Job.Status!.Conditions!.Where(c => c.Type == type).Select(c => (c.Reason, c.Message)).Single();

    /// <summary>Ends all running pods, or that of one index.</summary>
    public void End(string phase, int? index = null, int exitCode = 0, string? condition = null)
    {
        var main = new ContainerStatus
        {
            Name = "main",
            State = new ContainerState { Terminated = new ContainerStateTerminated { ExitCode = exitCode, FinishedAt = Clock } },
        };
        foreach (var pod in Pods.Where(
            p => p.Status!.Phase == "Running" && p.Metadata!.DeletionTimestamp is null
                && (index is null || JobPods.IndexOf(p) == index)).ToList())
            Replace(pod with
            {
                Status = pod.Status! with
                {
                    Phase = phase,
                    ContainerStatuses = [main],
                    Conditions = condition is null ? null : [new PodCondition { Type = condition, Status = "True" }],
                }
            });
    }

    private Pod Whole(Pod kept) => Pods.Single(p => p.Uid == kept.Uid);

    private void Replace(Pod pod) => Pods[Pods.FindIndex(p => p.Metadata!.Uid == pod.Metadata!.Uid)] = pod;
}
