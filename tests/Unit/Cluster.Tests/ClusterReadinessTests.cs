using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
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
        var node = new Node { Spec = new NodeSpec { PodCIDR = "10.244.1.0/24" }, Status = new NodeStatus { Conditions = [condition] } };
        Assert.Equal(ready, ClusterReadiness.IsReady(node, new ProcessRecord { StartedAt = Started }));
        Assert.Equal(status == "True", ClusterReadiness.IsReady(node, new ProcessRecord()));
        Assert.False(ClusterReadiness.IsReady(node, null));
        Assert.False(ClusterReadiness.IsReady(node with { Spec = null }, new ProcessRecord { StartedAt = Started }));
    }

    [Fact]
    public void The_error_names_all_nodes_and_how_to_lock_one_out_and_undo_that()
    {
        var text = ClusterReadiness.TimeoutText(["node-2", "node-3"], "/logs", LocalCluster.DefaultTimeout);
        Assert.Contains("waiting for node-2, node-3", text, StringComparison.Ordinal);
        Assert.Contains("create configmap locked-out-NODE", text, StringComparison.Ordinal);
        Assert.Contains("until you delete that ConfigMap", text, StringComparison.Ordinal);
        Assert.EndsWith("/logs", ClusterReadiness.TimeoutText([], "/logs", LocalCluster.DefaultTimeout), StringComparison.Ordinal);
    }
}
