using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class ClusterReadinessTests
{
    private static readonly DateTimeOffset Started = new(2026, 1, 1, 12, 0, 0, 500, TimeSpan.Zero);

    [Theory]
    [InlineData(0, "True", true)]
    [InlineData(3, "True", true)]
    [InlineData(3, "False", false)]
    [InlineData(-60, "True", false)]
    public void A_node_is_ready_when_its_kubelet_says_so_after_its_start(int seconds, string status, bool ready)
    {
        var heartbeat = new Time(new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero).AddSeconds(seconds));
        var condition = new NodeCondition { Type = "Ready", Status = status, LastHeartbeatTime = heartbeat };
        var node = new Node { Status = new NodeStatus { Conditions = [condition] } };
        Assert.Equal(ready, ClusterReadiness.IsReady(node, new ProcessRecord { StartedAt = Started }));
        Assert.False(ClusterReadiness.IsReady(node, null));
    }

    [Fact]
    public void The_error_names_the_node_and_how_to_go_on_without_it()
    {
        var text = ClusterReadiness.TimeoutText("node-3", "/logs");
        Assert.StartsWith("node-3 is not Ready", text, StringComparison.Ordinal);
        Assert.Contains("create configmap locked-out-node-3", text, StringComparison.Ordinal);
    }
}
