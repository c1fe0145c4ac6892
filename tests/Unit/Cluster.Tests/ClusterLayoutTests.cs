using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class ClusterLayoutTests
{
    private static readonly ClusterPaths Paths = new("/state") { Binaries = "/bin" };

    private static IReadOnlyList<ProcessSpec> Plan(ClusterSpec spec) => spec.Plan.Processes(Paths);

    [Fact]
    public async Task The_state_is_deleted_even_if_a_file_name_is_not_text()
    {
        var root = Directory.CreateTempSubdirectory("mk-wipe-").FullName;
        using var shell = System.Diagnostics.Process.Start("bash", ["-c", @"mkdir -p $0/nodes/$'\xff'", root]);
        await shell.WaitForExitAsync();

        StateFolder.Delete(new ClusterPaths(root));

        Assert.False(Directory.Exists(root));
    }

    [Fact]
    public void Default_cluster_has_twenty_one_processes_with_unique_names_and_addresses()
    {
        var processes = Plan(new ClusterSpec());
        Assert.Equal(21, processes.Count);
        Assert.Equal(21, processes.Select(p => p.Name).Distinct().Count());
        Assert.Equal(21, processes.Select(p => p.Address).Distinct().Count());
    }

    [Fact]
    public void Stores_know_each_other_and_keep_their_flags_when_others_are_added()
    {
        var store = Plan(new ClusterSpec()).Single(p => p.Name == "store-2");
        Assert.Contains("--initial-cluster=store-1=https://127.0.0.1:2380,store-2=https://127.0.0.1:2390,store-3=https://127.0.0.1:2400",
            store.Arguments);
        Assert.Contains("--client-cert-auth=true", store.Arguments);
    }

    [Fact]
    public void Only_API_servers_have_the_address_of_the_store()
    {
        var others = Plan(new ClusterSpec()).Where(p => p.Kind is not (ProcessKind.Store or ProcessKind.ApiServer));
        Assert.DoesNotContain(others.SelectMany(p => p.Arguments),
            a => a.Contains(":2379", StringComparison.Ordinal) || a.Contains("etcd", StringComparison.Ordinal));
    }

    [Fact]
    public void Node_processes_run_in_the_namespace_of_their_node()
    {
        foreach (var process in Plan(new ClusterSpec()))
            Assert.Equal(process.Node == 0 ? null : $"mk-node-{process.Node}", process.NetworkNamespace);
    }

    [Fact]
    public void An_unknown_process_is_an_error_that_lists_the_known_ones()
    {
        var cluster = TestKinds.Cluster(new ClusterSpec(), Paths, TimeProvider.System);
        Assert.Contains("store-1, store-2", Assert.Throws<ClusterException>(() => cluster.Process("store-9")).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public void The_number_of_stores_must_be_odd(int stores, bool allowed) =>
        Assert.Equal(allowed, Record.Exception(() => new ClusterSpec { Stores = stores }.Plan.Validate()) is null);

    [Fact]
    public void No_two_nodes_share_credentials()
    {
        var credentials = Plan(new ClusterSpec()).Where(p => p.Kind is ProcessKind.Kubelet or ProcessKind.Proxy)
            .Select(p => p.Arguments.Single(a => a.StartsWith("--kubeconfig=", StringComparison.Ordinal))).ToList();
        Assert.Equal(6, credentials.Distinct().Count());
    }

    [Fact]
    public void Proxies_limit_the_connections_to_the_own_port_of_each_API_server()
    {
        var limited = ProxyProcess.Of(1, new ClusterSpec().Plan, Paths).Arguments
            .Single(a => a.StartsWith("--api-servers=", StringComparison.Ordinal)).Split('=', ',');
        Assert.All(Plan(new ClusterSpec { ApiServers = ClusterSpec.MaxReplicas }).Where(p => p.Kind == ProcessKind.ApiServer),
            server => Assert.Contains(new Uri(server.Address).Authority, limited));
    }

    [Fact]
    public void Nodes_have_different_IDs_for_user_namespaces()
    {
        var ranges =
            new[] { 1, 2, ClusterNetwork.ControlPlaneNode(1) }.Select(n => KubeletProcess.Of(n, new ClusterSpec().Plan, Paths).Arguments
            .Single(a => a.StartsWith("--userns-id-range=", StringComparison.Ordinal)).Split('=')[1]);
        Assert.Equal(["8388608:8388608", "16777216:8388608", "1686110208:8388608"], ranges);
    }

    [Fact]
    public void Runtimes_leave_the_volumes_of_an_image_to_the_kubelet() =>
        Assert.Contains("ignore_image_defined_volumes = true", ContainerdProcess.Config(1, Paths), StringComparison.Ordinal);

    [Fact]
    public void Runtimes_do_not_share_the_NRI_socket_of_the_machine() =>
        Assert.Contains("[plugins.\"io.containerd.nri.v1.nri\"]\n  disable = true\n", ContainerdProcess.Config(1, Paths),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("io.containerd.internal.v1.restart")]
    [InlineData("io.containerd.monitor.container.v1.restart")]
    public void Runtimes_have_no_restart_monitor_that_labels_of_images_could_control(string plugin) =>
        Assert.Contains($"\"{plugin}\"", ContainerdProcess.Config(1, Paths).Split("disabled_plugins = [")[1].Split(']')[0],
            StringComparison.Ordinal);

    [Fact]
    public void Load_balancer_keeps_API_servers_without_the_store_unless_another_one_reaches_it()
    {
        var config = LoadBalancerProcess.Config(new ClusterSpec { ApiServers = 3 }.Plan);
        Assert.Contains("srv_name,nbsrv,bool,iif(etcd,none)", config, StringComparison.Ordinal);
        var own = config.Split("backend apiserver-3\n")[1];
        Assert.Contains("nbsrv(with-store),bool,iif(none,etcd)", own, StringComparison.Ordinal);
        Assert.Contains("inter 4s downinter 500ms fall 4 rise 1", own, StringComparison.Ordinal);
        Assert.Contains("server apiserver-3 10.89.0.1:6446", config, StringComparison.Ordinal);
    }

    [Fact]
    public void Load_balancer_does_not_disconnect_the_clients_of_a_busy_API_server()
    {
        var config = LoadBalancerProcess.Config(new ClusterSpec().Plan);
        Assert.Contains("timeout connect 4s", config, StringComparison.Ordinal);
        Assert.Contains("check-ssl verify none inter 4s", config, StringComparison.Ordinal);
    }

    [Fact]
    public void Load_balancer_closes_half_closed_connections()
    {
        var config = LoadBalancerProcess.Config(new ClusterSpec().Plan);
        Assert.Contains("timeout client-fin 10s", config, StringComparison.Ordinal);
    }
}
