namespace MiniKube.Kubelet.Tests.Runtime;

public sealed class PullWatchdogTests
{
    [Theory]
    [InlineData("containerd", "1.6.20~ds1", true)]
    [InlineData("containerd", "v1.6.39", true)]
    [InlineData("containerd", "v1.7.24", false)]
    [InlineData("containerd", "v2.1.6", false)]
    [InlineData("cri-o", "1.6.0", false)]
    public void Only_containerd_1_6_is_watched(string name, string version, bool isWatched) =>
        Assert.Equal(isWatched, PullWatchdog.IsNeededFor(new() { RuntimeName = name, RuntimeVersion = version }));

    [Fact]
    public void Only_the_connections_that_the_runtime_has_opened_count()
    {
        const string listing = """
            State  Recv-Q Send-Q Local Address:Port Peer Address:Port Process
            LISTEN 0      4096       127.0.0.1:4000      0.0.0.0:*    users:(("containerd",pid=7,fd=3)) cubic cwnd:10
            ESTAB  0      0          127.0.0.1:4000    127.0.0.1:5000 users:(("containerd",pid=7,fd=4)) cubic bytes_received:1 segs_out:1
            ESTAB  0      0          [fd00::1]:4001    [fd00::2]:443  users:(("containerd",pid=7,fd=5)) cubic bytes_received:22 segs_out:1
            ESTAB  0      0          192.0.2.1:4002    192.0.2.2:443  users:(("containerd",pid=7,fd=6)) cubic segs_out:1
            ESTAB  0      0          192.0.2.1:4003    192.0.2.2:443  users:(("containerd",pid=77,fd=6)) cubic bytes_received:3
            """;

        Assert.Equal([new("4001", "[fd00::2]:443", "22"), new TcpConnection("4002", "192.0.2.2:443", "")],
            RuntimeProcess.ParseConnections(listing, 7).OrderBy(connection => connection.LocalPort, StringComparer.Ordinal));
    }
}
