using MiniKube.ControlPlane.ControllerManager.Controllers.NodeTtl;

namespace MiniKube.ControllerManager.Tests.Controllers.NodeTtl;

public sealed class NodeTtlPlanTests
{
    [Theory]
    [InlineData(1, null, "0")]
    [InlineData(100, null, "0")]
    [InlineData(101, "0", "15")]
    [InlineData(95, "15", "15")]
    [InlineData(95, "0", "0")]
    [InlineData(89, "15", "0")]
    [InlineData(5000, "0", "300")]
    [InlineData(3, "soon", "0")]
    public void LargerClustersReadLessOften(int nodes, string? current, string expected) =>
        Assert.Equal(expected, NodeTtlPlan.For(nodes, current));
}
