using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Agent.Reporting;

namespace MiniKube.Agent.Tests.Reporting;

/// <summary>The agent of the worker m2, none of whose processes runs.</summary>
public sealed class ReportServerTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-reports-").FullName);
    private readonly CertificateAuthority _authority = CertificateAuthority.Create("kubernetes");
    private readonly CancellationTokenSource _stop = new();
    private readonly ReportServer _server;
    private Task _running = Task.CompletedTask;

    public ReportServerTests()
    {
        _paths.CreateFolders();
        File.WriteAllText(_paths.SpecFile, """
            {"nodes": 1, "stores": 0, "apiServers": 0, "schedulers": 0, "controllerManagers": 0, "cloudControllerManagers": 0,
             "consolePort": 0, "machine": {"name": "m2", "address": "192.0.2.2", "version": "0.2.0"}}
            """);
        _authority.Save(_paths.PkiFile("ca.crt"), _paths.PkiFile("ca.key"));
        _authority.Issue(new CertificateSpec { CommonName = "m2", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server })
            .Save(_paths.PkiFile("kubelet-m2.crt"), _paths.PkiFile("kubelet-m2.key"));
        _server = new ReportServer(_paths, new IPEndPoint(IPAddress.Loopback, 0), TimeProvider.System, NullLogger.Instance);
    }

    public ValueTask InitializeAsync()
    {
        _running = _server.RunAsync(_stop.Token);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _server.Dispose();
        _stop.Dispose();
        _authority.Dispose();
        Directory.Delete(_paths.Root, recursive: true);
    }

    [Theory]
    [InlineData("system:nodes", AgentRequest.Status)]
    [InlineData("kubeadm:cluster-admins", AgentRequest.Watch)]
    public async Task Nodes_and_administrators_get_the_processes(string group, string verb)
    {
        using var agent = await ConnectAsync(group);
        Assert.Equal(("0.2.0", TimeSpan.Zero), (agent.Version, agent.ClockOffset));
        var processes = (await agent.AskAsync(new AgentRequest(verb), Limit, default)).Processes!;
        Assert.Equal("absent", Assert.Single(processes, p => p.Kind == ProcessKind.Kubelet).State);
    }

    [Theory]
    [InlineData("system:nodes", false)]
    [InlineData("kubeadm:cluster-admins", true)]
    public async Task Only_administrators_get_the_volumes(string group, bool getsVolumes)
    {
        using var agent = await ConnectAsync(group);
        Assert.Equal(getsVolumes, (await agent.AskAsync(new AgentRequest(AgentRequest.Status), Limit, default)).Volumes is not null);
    }

    [Fact]
    public async Task Other_users_of_the_cluster_are_refused() => Assert.Equal("only administrators and nodes may ask an agent",
        (await Assert.ThrowsAsync<IOException>(() => ConnectAsync("developers"))).Message);

    [Fact]
    public async Task A_node_of_another_cluster_is_refused()
    {
        using var other = CertificateAuthority.Create("kubernetes");
        await Assert.ThrowsAsync<IOException>(() => ConnectAsync("system:nodes", issuer: other));
    }

    [Fact]
    public async Task Another_machine_at_the_address_is_noticed() => Assert.Equal("another machine has this address",
        (await Assert.ThrowsAsync<IOException>(() => ConnectAsync("system:nodes", name: "m3"))).Message);

    [Theory]
    [InlineData("reboot", "the agent does not know the request \"reboot\"; the machines may have different versions")]
    [InlineData(AgentRequest.Probe, "its node has no pod network yet")]
    public async Task A_request_that_cannot_be_answered_gets_the_reason(string verb, string reason)
    {
        using var agent = await ConnectAsync("system:nodes");
        Assert.Equal(reason, (await Assert.ThrowsAsync<IOException>(() => agent.AskAsync(new AgentRequest(verb), Limit, default))).Message);
    }

    [Fact]
    public async Task Bytes_that_are_not_TLS_end_only_their_connection()
    {
        using var stranger = new TcpClient();
        await stranger.ConnectAsync(_server.Address);
        await stranger.GetStream().WriteAsync("GET / HTTP/1.1\r\n\r\n"u8.ToArray());
        using var agent = await ConnectAsync("system:nodes");
        Assert.Equal("0.2.0", agent.Version);
    }

    [Fact]
    public async Task The_client_asks_for_packets_that_fit_every_path()
    {
        const int TcpMaxSegment = 2;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var connecting = AgentClient.ConnectAsync("m2", (IPEndPoint)listener.LocalEndpoint, _paths.AdminKubeconfig, TimeProvider.System,
            default);
        using var accepted = await listener.AcceptSocketAsync().WaitAsync(Limit);
        var size = new byte[sizeof(int)];
        accepted.GetRawSocketOption((int)ProtocolType.Tcp, TcpMaxSegment, size);
        await Assert.ThrowsAsync<IOException>(() => connecting); // it has no kubeconfig
        Assert.InRange(BitConverter.ToInt32(size), 1, 536);
    }

    /// <summary>The client's limits suit a command, and not a test machine that stalls for seconds.</summary>
    private async Task<AgentClient> ConnectAsync(string group, CertificateAuthority? issuer = null, string name = "m2")
    {
        var client = (issuer ?? _authority).Issue(new CertificateSpec { CommonName = "somebody", Organizations = [group] });
        await File.WriteAllTextAsync(_paths.AdminKubeconfig,
            Kubeconfig.Text("https://127.0.0.1:1", _authority.Certificate.ExportCertificatePem(), "somebody", client));
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await AgentClient.ConnectAsync(name, _server.Address, _paths.AdminKubeconfig, TimeProvider.System, default);
            }
            catch (IOException e) when (attempt < 30 && e.Message.StartsWith("no response within", StringComparison.Ordinal))
            {
            }
        }
    }
}
