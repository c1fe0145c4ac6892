using MiniKube.Machinery.Cluster.Observation.Checkups;

namespace MiniKube.Cluster.Tests.Observation;

public sealed class CheckupTests
{
    [Theory]
    [InlineData("900\t/var/big\0" + "1000\t/var\0" + "1300\t/\0", "/var/big", 900)]
    [InlineData("300\t/a/file\0" + "800\t/b\0" + "310\t/a\0" + "1200\t/\0", "/b", 800)]
    [InlineData("500\t/mk/v/a\0" + "500\t/mk/v/b\0" + "500\t/mk/v/c\0" + "1500\t/mk/v\0" + "1600\t/mk\0" + "700\t/usr\0",
        "/mk/v", 1500)]
    [InlineData("500\t/a\tb\0" + "90", "/a\tb", 500)]
    public void What_fills_a_disk_is_the_file_or_the_folder_of_small_files(string usage, string path, long bytes) =>
        Assert.Equal((path, bytes), DiskProbe.Largest(usage));

    [Fact]
    public void A_deleted_volume_is_not_an_old_version_of_a_ConfigMap() => Assert.Equal(["/my data"], PodInspection.DeletedMounts("""
        1 0 7:0 /var/lib/mk/volumes/m1/pvc-a /kept rw - ext4 /dev/sda rw
        2 0 7:0 /var/lib/mk/volumes/m1/pvc-b//deleted /my\040data rw - ext4 /dev/sda rw
        3 0 7:0 /pods/u/volumes/kubernetes.io~configmap/c/..2026_05_01/conf//deleted /etc/app ro - ext4 /dev/sda rw
        """));

    [Theory]
    [InlineData("eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0", "192.168.1.1")]
    [InlineData("eth0\t0001F40A\t0C01A8C0\t0003\t0\t0\t0\t00FFFFFF\t0\t0\t0", null)]
    public void The_route_to_the_pods_of_another_machine_is_not_a_default_route(string route, string? gateway) =>
        Assert.Equal(gateway, Uplink.DefaultGatewayIn([route])?.ToString());

    [Fact]
    public void Failed_units_are_those_of_others()
    {
        const string List = """
            mk-store.service loaded failed failed MiniKube
            cri-containerd-1f.scope loaded failed failed libcontainer
            srv-data.mount loaded failed failed /srv/data

            """;
        Assert.Equal(["srv-data.mount"], CheckupReader.FailedUnitsIn(List, ["mk-store.service"]));
    }
}
