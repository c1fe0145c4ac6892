using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Controllers;

namespace MiniKube.Controllers.Tests;

public sealed class StatusesTests
{
    [Fact]
    public void ZeroValuesThatTheServerLeavesOutAreNoChange()
    {
        var stored = new DeploymentStatus { Replicas = 1 };
        Assert.True(Statuses.Same(stored, stored with { ReadyReplicas = 0, Conditions = [] }));
        Assert.False(Statuses.Same(stored, stored with { Replicas = 0 }));
    }

    [Fact]
    public void AZeroThatTheServerKeepsIsAChange() =>
        Assert.False(Statuses.Same(new DeploymentStatus(), new DeploymentStatus { TerminatingReplicas = 0 }));
}
