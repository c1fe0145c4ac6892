using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests;

public sealed class JobFlowTests
{
    [Fact]
    public async Task JobRunsToCompletionAndItsPodsAreCountedOnce()
    {
        await using var world = new ControllerWorld();
        var job = new Job
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "job" },
            Spec = new JobSpec
            {
                Completions = 2,
                Parallelism = 2,
                TtlSecondsAfterFinished = 0,
                Selector = new LabelSelector { MatchLabels = App },
                Template = Template("v1"),
            },
        };
        await world.CreateAsync(job);
        await world.Api.UntilAsync(() => world.Pods.Count == 2, "two pods");
        foreach (var pod in world.All<Pod>()) await world.PatchAsync(pod, """{"status":{"phase":"Succeeded"}}""", "status");
        await world.Api.UntilAsync(
            () => world.Api.Writes.Any(
                w => w.Contains("job-controller PUT", StringComparison.Ordinal) && w.Contains("\"Complete\"", StringComparison.Ordinal)
                    && w.Contains("\"succeeded\":2", StringComparison.Ordinal)), "the job complete");
        await world.Api.UntilAsync(() => world.Api.All("jobs").Count == 0 && world.Pods.Count == 0, "the job expired with its pods");
    }

    [Fact]
    public async Task JobRunsInANamespaceThatIsNamedLikeAKind()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(
            new Job
            {
                Metadata = new ObjectMeta { Namespace = "pod", Name = "job" },
                Spec = new JobSpec
                {
                    Completions = 1,
                    Parallelism = 1,
                    Selector = new LabelSelector { MatchLabels = App },
                    Template = Template("v1"),
                },
            });
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "a pod");
    }
}
