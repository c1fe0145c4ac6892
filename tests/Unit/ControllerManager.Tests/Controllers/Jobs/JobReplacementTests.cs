using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

/// <summary>Which pods of a Job are replaced, and when.</summary>
public sealed class JobReplacementTests
{
    [Theory]
    [InlineData(null, "TerminatingOrFailed", 1)]
    [InlineData("Indexed", "TerminatingOrFailed", 1)]
    [InlineData(null, "Failed", null)]
    [InlineData("Indexed", "Failed", null)]
    public void ThePolicyDecidesWhetherATerminatingPodIsReplacedBeforeItHasEnded(string? mode, string policy, int? active)
    {
        var world = new JobWorld(new JobSpec { CompletionMode = mode, Completions = 1, PodReplacementPolicy = policy });
        world.Step();

        world.Pods[0] = world.Pods[0].Deleting();
        SettleAfterBackoff(world);
        Assert.Equal((active, 1), (world.Job.Status!.Active, world.Job.Status.Terminating));

        world.Pods[0] = world.Pods[0] with { Status = new() { Phase = "Failed" } };
        SettleAfterBackoff(world);
        Assert.Equal((2, 1, 1), (world.Pods.Count, world.Job.Status!.Active, world.Job.Status.Failed));
    }

    [Fact]
    public void AFailedIndexIsNotRunAgainAndLeavesItsPlaceToTheNext()
    {
        var world = new JobWorld(new JobSpec { CompletionMode = "Indexed", Completions = 4, Parallelism = 2, BackoffLimitPerIndex = 0 });
        world.Step();
        Assert.Equal("1 2", RunningAfter("Failed", 0));
        Assert.Equal("2 3", RunningAfter("Failed", 1));
        Assert.Equal("3", RunningAfter("Succeeded", 2));
        Assert.Equal("0,1", world.Job.Status!.FailedIndexes);

        string RunningAfter(string phase, int index)
        {
            world.End(phase, index);
            SettleAfterBackoff(world);
            return string.Join(' ', world.Pods.Where(p => p.IsActive).Select(JobPods.IndexOf));
        }
    }

    [Fact]
    public void AnIndexKeepsItsRunningPodInsteadOfAPendingOne()
    {
        var world = new JobWorld(new JobSpec { CompletionMode = "Indexed", Completions = 2, Parallelism = 2 });
        world.Step();
        var first = world.Pods[0];
        var twin = first.Metadata! with { Name = "twin", Uid = "twin" };
        world.Pods[1] = first with { Metadata = twin, Status = new() { Phase = "Pending" } };
        world.Step();
        Assert.Equal("twin", Assert.Single(world.Last.Delete).Name);
    }

    [Fact]
    public void OnlyFailuresAfterTheLatestSuccessDelayTheNextPod()
    {
        var world = new JobWorld(new JobSpec { Completions = 3, Parallelism = 1 });
        world.Step();
        foreach (var phase in (string[])["Succeeded", "Failed", "Succeeded"])
        {
            world.End(phase);
            SettleAfterBackoff(world);
        }

        world.End("Failed");
        world.Settle();

        Assert.Equal(world.Clock.AddSeconds(10), world.Last.CheckAgainAt);
    }

    private static void SettleAfterBackoff(JobWorld world)
    {
        world.Settle();
        world.Clock = world.Clock.AddMinutes(1);
        world.Settle();
    }
}
