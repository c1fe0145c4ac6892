using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class MachineReservationTests
{
    private const string Absolute = "--eviction-hard=memory.available<100Mi,nodefs.available<1Gi,imagefs.available<1Gi,"
        + "nodefs.inodesFree<100k,imagefs.inodesFree<100k";

    private static readonly MachineSpec Old = new() { Name = "m1", Address = "192.0.2.1", IsControlPlane = true };
    private static readonly ClusterSpec New = new ClusterSpec().On(Old with { KubeReserved = "memory=640Mi" });

    [Theory]
    [InlineData(true, 900, "cpu=250m,memory=450Mi")]
    [InlineData(true, 2048, "cpu=250m,memory=640Mi")]
    [InlineData(true, 65536, "cpu=250m,memory=2048Mi")]
    [InlineData(false, 512, "cpu=100m,memory=128Mi")]
    [InlineData(false, 2048, "cpu=100m,memory=320Mi")]
    [InlineData(false, 65536, "cpu=100m,memory=1024Mi")]
    public void The_reservation_grows_with_the_machine(bool isControlPlane, long mebibytes, string reserved) =>
        Assert.Equal(reserved, MachineReservation.For(isControlPlane, mebibytes << 20));

    [Fact]
    public void A_new_machine_has_its_reservation_and_the_defaults_of_the_kubelet() =>
        Assert.Equal(["--kube-reserved=memory=640Mi"], FlagsOf(New));

    [Fact]
    public void An_upgraded_machine_keeps_its_thresholds_and_reserves_nothing() =>
        Assert.Equal([Absolute], FlagsOf(new ClusterSpec().On(Old)));

    [Fact]
    public void The_flag_of_the_user_replaces_the_reservation() => Assert.Equal(["--kube-reserved=memory=300Mi"],
        FlagsOf(Component.All.Single(c => c.Name == "kubelet").WithFlags(New, ["--kube-reserved=memory=300Mi"])));

    [Fact]
    public void Nodes_that_share_a_disk_ignore_its_percentage_and_recover_at_once() => Assert.Equal(
        [Absolute, "--eviction-pressure-transition-period=0s", "--image-gc-high-threshold=100"], FlagsOf(new ClusterSpec()));

    private static IEnumerable<string> FlagsOf(ClusterSpec spec) =>
        spec.Plan.Processes(new ClusterPaths("/state")).First(p => p.Kind == ProcessKind.Kubelet).Arguments
            .Where(flag => flag.Split('-')[2] is "eviction" or "image" or "kube");
}
