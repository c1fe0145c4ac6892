using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MiniKube.Cluster.Tests.Joining;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cluster.Tests.Machine;

public sealed class MachineIdentityTests(MachineFolderFixture original) : IClassFixture<MachineFolderFixture>
{
    [Theory]
    [InlineData(true, true, false, Standing.Member)]
    [InlineData(true, null, false, Standing.Member)]
    [InlineData(true, false, false, Standing.OnOtherHardware)]
    [InlineData(false, true, false, Standing.Moved)]
    [InlineData(false, false, false, Standing.Unproven)]
    [InlineData(false, null, false, Standing.Unproven)]
    [InlineData(false, true, true, Standing.Copy)]
    [InlineData(false, false, true, Standing.Copy)]
    [InlineData(false, null, true, Standing.Copy)]
    public void The_evidence_decides(bool hasAddress, bool? isSameHardware, bool answersElsewhere, Standing expected) =>
        Assert.Equal(expected, MachineIdentity.Decide(hasAddress, isSameHardware, answersElsewhere));

    [Theory]
    [InlineData("192.0.2.1\n020000000001\nid\n", true)]
    [InlineData("192.0.2.1\n020000000009\nid\n", false)]
    [InlineData("192.0.2.1\n020000000001\nother\n", false)]
    [InlineData("192.0.2.7\n020000000001\nid\n", null)]
    [InlineData("", null)]
    [InlineData(null, null)]
    public void Hardware_is_the_same_with_the_recorded_MAC_address_and_machine_ID(string? record, bool? expected) =>
        Assert.Equal(expected, HardwareRecord.Matches(record, "192.0.2.1", [null, "020000000001", "020000000002"], "id"));

    [Fact]
    public async Task Only_a_server_with_the_certificate_of_the_node_is_its_original()
    {
        using var otherCluster = new MachineFolderFixture();

        Assert.True(await AnswersAsync("m1", original.Paths));
        Assert.False(await AnswersAsync("m2", original.Paths));
        Assert.False(await AnswersAsync("m1", otherCluster.Paths));
    }

    /// <summary>Like an agent, the server refuses a client without a certificate.</summary>
    private async Task<bool> AnswersAsync(string name, ClusterPaths ofServer)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var answer = MachineIdentity.AnswersAsync(name, (IPEndPoint)listener.LocalEndpoint, original.Paths, CancellationToken.None);
        using var client = await listener.AcceptTcpClientAsync();
        await using var tls = new SslStream(client.GetStream());
        var certificate = PemFiles.LoadCertificate(ofServer.PkiFile("kubelet-m1.crt"), ofServer.PkiFile("kubelet-m1.key"));
        Assert.NotNull(await Record.ExceptionAsync(() => tls.AuthenticateAsServerAsync(certificate, true, false)));
        return await answer;
    }
}
