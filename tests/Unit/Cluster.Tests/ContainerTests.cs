using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>The cluster of <c>docker compose</c>, as far as it can be tested without Docker.</summary>
public sealed partial class ContainerTests : IDisposable
{
    private static readonly ClusterSpec Spec = new() { ContainerNetwork = "172.30.0" };
    private static readonly string ComposeFile = File.ReadAllText(Path.Combine(FindRoot(), "docker-compose.yml"));
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-containers").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Theory]
    [InlineData("single", 1)]
    [InlineData("default", 3)]
    [InlineData("five", 5)]
    public void A_profile_has_the_containers_that_it_announces(string profile, int stores)
    {
        var services = Service().Matches(ComposeFile)
            .Where(s => !s.Groups["profiles"].Success || s.Groups["profiles"].Value.Split(", ").Contains(profile))
            .ToDictionary(s => s.Groups["name"].Value, s => s.Value);
        int Count(string flag, int otherwise) => services[$"profile-{profile}"].Split($"--{flag}=") is [_, var value]
            ? int.Parse(value[..1], CultureInfo.InvariantCulture)
            : otherwise;
        var spec = Spec with
        {
            Stores = Count("stores", Spec.Stores),
            ApiServers = Count("apiservers", Spec.ApiServers),
            Schedulers = Count("schedulers", Spec.Schedulers),
            ControllerManagers = Count("controller-managers", Spec.ControllerManagers),
        };
        Assert.Equal(stores, spec.Stores);
        Assert.Equal(spec.Plan.Processes(_paths).Select(p => p.Container!).Distinct().Order(StringComparer.Ordinal),
            services.Keys.Except(["network", $"profile-{profile}"]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void SELinux_does_not_confine_the_nodes() =>
        Assert.Matches(@"x-node:.*\n(  .*\n)*  security_opt: .*label=disable", ComposeFile);

    [Fact]
    public void No_container_has_a_CPU_limit() => Assert.DoesNotMatch("cpu(?!_shares)", ComposeFile);

    [Fact]
    public void No_flag_names_an_address_of_the_cluster_without_containers() =>
        Assert.DoesNotContain(Spec.Plan.Processes(_paths).SelectMany(p => p.Arguments.Append(p.Address)),
            a => a.Contains(NodeNetwork.Local.Prefix, StringComparison.Ordinal));

    [Fact]
    public void A_node_gets_its_own_credentials_only_and_also_the_renewed_ones()
    {
        _paths.CreateFolders();
        var node = Directory.CreateDirectory(Path.Combine(_paths.Root, "containers/node-2")).FullName;
        var plan = (Spec with { Nodes = 2 }).Plan.Certificates;
        new ClusterPki(_paths, TimeProvider.System).Ensure(plan);
        new ClusterPki(_paths, TimeProvider.System).Renew(plan);
        var files = Directory.GetFiles(node, "*", SearchOption.AllDirectories).Select(f => Path.GetRelativePath(node, f)).ToList();
        Assert.Equal(
            ["conf/kubelet-node-2.conf", "conf/proxy-node-2.conf", "pki/ca.crt", "pki/kubelet-node-2.crt", "pki/kubelet-node-2.key"],
            files.Order(StringComparer.Ordinal));
        Assert.All(files, f => Assert.Equal(File.ReadAllText(Path.Combine(_paths.Root, f)), File.ReadAllText(Path.Combine(node, f))));
    }

    [Fact]
    public void Only_the_port_of_the_console_can_be_changed_later()
    {
        Exception? Change(ClusterSpec spec) => Record.Exception(() =>
            new ClusterStarter(TestKinds.Cluster(spec, _paths, TimeProvider.System), new Progress(TextWriter.Null, TimeProvider.System),
                TimeProvider.System).RequireChangeable(Spec));
        Assert.Null(Change(Spec with { ConsolePort = 8081 }));
        Assert.IsType<ClusterException>(Change(Spec with { ContainerNetwork = "172.31.0" }));
        Assert.IsType<ClusterException>(Change(Spec with { Nodes = 4 }));
    }

    [Fact]
    public async Task A_process_cannot_be_started_without_its_container()
    {
        _paths.CreateFolders();
        var store = TestKinds.Cluster(Spec, _paths, TimeProvider.System).Process("store-1");
        var error = await Assert.ThrowsAsync<ClusterException>(() => store.StartAsync(default));
        Assert.Contains("`docker compose start store-1`", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_new_cluster_waits_for_the_containers_of_nodes_before_the_API_is_started()
    {
        _paths.CreateFolders();
        var cluster = TestKinds.Cluster(Spec, _paths, TimeProvider.System);
        var running = new ProcessRecord { Pid = Environment.ProcessId, StartTicks = ProcessStat.Read(Environment.ProcessId)!.StartTicks };
        foreach (var container in cluster.Containers.Where(c => c.Name != "node-3"))
            running.Save(Path.Combine(_paths.Run, container.Name + ".container"));
        var setup = new ContainerSetup(cluster, new Progress(TextWriter.Null, TimeProvider.System), TimeProvider.System);
        var noWaiting = new CancellationToken(canceled: true);

        await setup.WaitAsync(isNew: false, noWaiting);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => setup.WaitAsync(isNew: true, noWaiting));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => setup.StartRuntimeAsync(3, noWaiting));
    }

    [Fact]
    public async Task A_member_of_the_store_is_not_started_without_the_disk_that_has_its_data()
    {
        _paths.CreateFolders();
        await File.WriteAllTextAsync(_paths.Store(1) + ".disk", "");
        var store = TestKinds.Cluster(new ClusterSpec(), _paths, TimeProvider.System).Process("store-1");
        var error = await Assert.ThrowsAsync<ClusterException>(() => store.StartAsync(default));
        Assert.Contains("`mk heal store-1`", error.Message, StringComparison.Ordinal);
    }

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "MiniKube.sln"))) folder = folder.Parent!;
        return folder.FullName;
    }

    [GeneratedRegex(@"^  (?<name>[a-z0-9-]+):\s+\{?<<(.*profiles: \[(?<profiles>.*?)\])?.*", RegexOptions.Multiline)]
    private static partial Regex Service();
}
