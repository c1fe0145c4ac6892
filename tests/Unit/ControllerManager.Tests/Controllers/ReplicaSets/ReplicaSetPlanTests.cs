using MiniKube.ControlPlane.ControllerManager.Controllers.ReplicaSets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.ReplicaSets;

public sealed class ReplicaSetPlanTests
{
    [Fact]
    public void CreatesWhatIsMissingAndDoesNotCountWhatIsGoing()
    {
        Pod[] pods = [Pod("a"), Pod("b").Deleting(), Pod("c", phase: "Failed")];
        Assert.Equal(2, ReplicaSetPlan.For(ReplicaSet(3), pods, pods, Now).Create);
    }

    [Fact]
    public void DeletesThePodThatLosesLeast()
    {
        Pod[] pods = [Pod("ready"), Pod("unassigned", node: null, phase: "Pending", ready: false),
            Pod("pending", phase: "Pending", ready: false), Pod("unready", ready: false)];
        Assert.Equal(["unassigned", "pending", "unready"],
            ReplicaSetPlan.For(ReplicaSet(1), pods, pods, Now).Delete.Select(p => p.Metadata!.Name));
    }

    [Fact]
    public void StatusCountsReadyAndAvailableAndSaysWhenTheNextBecomesAvailable()
    {
        Pod[] pods = [Pod("a"), Pod("b", ready: false), Pod("c").Deleting()];
        var set = ReplicaSet(3, minReady: 600);
        var status = ReplicaSetPlan.Status(set, pods, null, false, Now);
        Assert.Equal((2, 1, 0, 1), (status.Replicas, status.ReadyReplicas, status.AvailableReplicas, status.TerminatingReplicas));
        Assert.Equal(Now.AddMinutes(5), ReplicaSetPlan.NextAvailable(set, pods, Now));
    }

    [Fact]
    public void FailureBecomesACondition()
    {
        var status = ReplicaSetPlan.Status(ReplicaSet(3), [], "exceeded quota", true, Now);
        var condition = Assert.Single(status.Conditions!);
        Assert.Equal(("ReplicaFailure", "True", "FailedCreate", "exceeded quota"),
            (condition.Type, condition.Status, condition.Reason, condition.Message));
    }

    [Fact]
    public void AFailedDeletionHasTheMessageOfKubernetes() => Assert.Equal("unable to delete pods: denied",
        ReplicaSetPlan.Status(ReplicaSet(0), [], "denied", false, Now).Conditions![0].Message);
}
