using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class NodeMountsTests
{
    [Fact]
    public async Task A_process_gets_the_name_of_its_node_and_the_machine_keeps_its_own()
    {
        // The outer namespace stands in for the machine, so that a defect cannot rename the real one.
        const string Machine = """echo machine >/proc/sys/kernel/hostname; "$@" uname -n; uname -n""";
        var result = await Tool.RunAsync("unshare",
            ["--uts", "sh", "-ec", Machine, "sh", .. NodeMounts.WithHostName(ClusterNetwork.ControlPlaneNode(1))]);
        Assert.Equal("control-plane-1\nmachine", result.Require().Trim());
    }
}
