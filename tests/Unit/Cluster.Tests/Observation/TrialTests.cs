using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Observation;

public sealed class TrialTests
{
    private static readonly ClusterSpec Spec =
        new ClusterSpec().On(new MachineSpec { Name = "m1", Address = "192.0.2.1", LoadBalancerPool = ["192.0.2.64/28"] });

    private readonly TrialRunner _runner =
        new(TestKinds.Cluster(Spec, new ClusterPaths("/none"), TimeProvider.System), TimeProvider.System);

    [Fact]
    public async Task A_port_answers_only_while_a_program_listens()
    {
        using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var connect = new Trial(TrialKind.Connect, "127.0.0.1", ((IPEndPoint)server.LocalEndPoint!).Port);
        Trial[] trials = [connect, connect with { Kind = TrialKind.FreePort }];
        Assert.Equal("connection refused|", string.Join('|', await _runner.RunAsync(trials, null, default)));
        server.Listen();
        Assert.Equal("|in use", string.Join('|', await _runner.RunAsync(trials, null, default)));
        Assert.Null(Assert.Single(await _runner.AnswerAsync([connect], default)));
        Assert.Null(Assert.Single(await _runner.RunAsync([connect with { Pod = Guid.NewGuid().ToString() }], null, default)));
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(5, "")]
    [InlineData(2, "SERVFAIL")]
    public async Task An_upstream_counts_with_any_answer_but_a_failure(byte code, string failure)
    {
        using var server = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var trial = new Trial(TrialKind.Forward, "127.0.0.1", ((IPEndPoint)server.Client.LocalEndPoint!).Port);
        var outcomes = _runner.RunAsync([trial], null, default);
        for (var next = server.ReceiveAsync(); await Task.WhenAny(next, outcomes) == next; next = server.ReceiveAsync())
        {
            var query = await next;
            (query.Buffer[2], query.Buffer[3]) = (0x81, code);
            await server.SendAsync(query.Buffer, query.RemoteEndPoint);
        }

        Assert.Equal(failure, Assert.Single(await outcomes));
    }

    [Theory]
    [InlineData(0, 1, "")]
    [InlineData(0, 2, "kubernetes.default.svc.cluster.local does not resolve to 10.96.0.1")]
    [InlineData(3, 1, "NXDOMAIN for kubernetes.default.svc.cluster.local")]
    public void A_reply_must_have_the_right_address(byte code, byte host, string failure)
    {
        byte[] reply = [.. NameQuery.Message(), 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 30, 0, 4, 10, 96, 0, host];
        (reply[2], reply[3], reply[7]) = (0x85, code, 1);
        Assert.Equal(failure, NameQuery.FailureOf(reply, IPAddress.Parse("10.96.0.1")));
    }

    [Theory]
    [InlineData(TrialKind.Lookup, "10.96.0.10", 53, "uid", true)]
    [InlineData(TrialKind.Forward, "10.96.0.10", 53, "uid", true)]
    [InlineData(TrialKind.Forward, "192.0.2.2", 53, null, false)]
    [InlineData(TrialKind.Connect, "192.0.2.2", 80, null, true)]
    [InlineData(TrialKind.Connect, "192.0.2.65", 80, null, true)]
    [InlineData(TrialKind.Connect, "192.0.2.65", 80, "uid", false)]
    [InlineData(TrialKind.Connect, "192.0.2.3", 80, null, false)]
    [InlineData(TrialKind.Connect, "10.96.0.7", 80, null, false)]
    public void An_agent_admits_only_addresses_of_the_cluster(TrialKind kind, string address, int port, string? pod, bool admits) =>
        Assert.Equal(admits, new Trial(kind, address, port, pod).IsWithin(Spec, [new KnownMachine("m2", "192.0.2.2", false)]));

    [Fact]
    public void A_machine_with_a_vote_is_of_the_control_plane_whatever_its_Node_says()
    {
        KnownMachine[] members = [new("m1", "192.0.2.1", true), new("m2", "192.0.2.2", true), new("m3", "192.0.2.3", true)];
        Assert.Equal(members, SurveyReader.WithMembers([members[0], members[1] with { IsControlPlane = false }], members));
    }
}
