using MiniKube.ControlPlane.ControllerManager.Controllers.ReplicaSets;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.ReplicaSets;

public sealed class ReplicaSetStatusTests
{
    [Fact]
    public void AFailureKeepsItsFirstMessageAndEndsWithASuccess()
    {
        var set = ReplicaSet(1) with { Status = new() { Conditions = [new() { Type = "Other", Status = "True" }] } };
        set = set with { Status = ReplicaSetPlan.Status(set, [], "first", false, Now) };
        Assert.Equal("FailedDelete", set.Status.Conditions![1].Reason);
        Assert.Equal(set.Status.Conditions, ReplicaSetPlan.Status(set, [], "second", false, Now.AddMinutes(1)).Conditions);
        Assert.Equal(["Other"], ReplicaSetPlan.Status(set, [], null, false, Now).Conditions!.Select(c => c.Type));
    }

    [Fact]
    public void TheNextCheckIsForTheFirstPodThatIsNotAvailableYet() =>
        Assert.Equal(Now.AddSeconds(10),
            ReplicaSetPlan.NextAvailable(ReplicaSet(4, minReady: 60), [ReadyFor(20), ReadyFor(50), ReadyFor(60), ReadyFor(30)], Now));

    private static Pod ReadyFor(int seconds) => Pod($"p{seconds}") with
    {
        Status = new()
        {
            Phase = "Running",
            Conditions = [new() { Type = "Ready", Status = "True", LastTransitionTime = Now.AddSeconds(-seconds) }],
        },
    };
}
