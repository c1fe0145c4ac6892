using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Simulator;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Tests.Simulation;

public sealed class NodeCertificateTests
{
    [Fact]
    public async Task A_node_with_a_certificate_writes_as_itself()
    {
        await using var cluster = await Clusters.StartBareAsync();
        await cluster.ApplyAsync("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}");
        await using var simulator = new RunningComponents(NullLoggerFactory.Instance);
        var pki = Path.Combine(Path.GetDirectoryName(cluster.KubeconfigPath)!, "..", "pki");
        await simulator.StartAsync(services => services.AddSimulator(Options(cluster, pki)));

        await cluster.ApplyAsync(Workloads.Pod("web", spec: "nodeName: simulated-2"));
        await cluster.WaitForAsync("pod/web", "Ready");

        var writes = await cluster.Api.SendAsync(HttpMethod.Get, "/testing/writes?resource=pods&verb=update", null, default);
        Assert.Equal(["system:node:simulated-2"], writes["items"]!.AsArray().Select(write => $"{write!["user"]}").Distinct());
    }

    [Fact]
    public async Task Nodes_do_not_fall_back_on_the_credentials_of_the_administrator()
    {
        await using var cluster = await Clusters.StartBareAsync();
        var pki = Path.Combine(Path.GetDirectoryName(cluster.KubeconfigPath)!, "other");
        CertificateAuthority.LoadOrCreate($"{pki}/ca.crt", $"{pki}/ca.key", "other").Dispose();
        await using var connections = new Connections(Options(cluster, pki), NullLoggerFactory.Instance, TimeProvider.System);
        await using var client = connections.ClientOf("simulated-1");

        var response = await client.Raw.SendAsync(HttpMethod.Get, "/api/v1/nodes/simulated-1", default, null, null, default);

        Assert.Equal(401, (int)response.Status);
    }

    private static SimulatorOptions Options(TestCluster cluster, string pki) => new()
    {
        Kubeconfig = cluster.KubeconfigPath,
        Nodes = 2,
        ShareConnection = false,
        NodeCaCertFile = $"{pki}/ca.crt",
        NodeCaKeyFile = $"{pki}/ca.key",
    };
}
