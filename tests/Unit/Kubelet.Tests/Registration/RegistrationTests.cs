using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;

namespace MiniKube.Kubelet.Tests.Registration;

public sealed class RegistrationTests : IAsyncLifetime
{
    private readonly List<DeviceCount> _devices = [];
    private readonly InMemoryApi _api = new();
    private readonly WorkerWorld _world = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _api.Dispose();
        await _world.DisposeAsync();
    }

    [Fact]
    public async Task The_labels_of_the_flag_apply_only_to_a_new_node()
    {
        Assert.Equal("public", (await RegisterAsync("amd64", "pool=public"))["pool"]);

        var labels = await RegisterAsync("arm64", "pool=secure", "disk=ssd");

        Assert.Equal(("arm64", "public"), (labels[WellKnownLabels.Architecture], labels["pool"]));
        Assert.DoesNotContain("disk", labels);
    }

    [Fact]
    public async Task The_labels_for_os_and_arch_are_restored_with_the_status()
    {
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var agent = AgentWithDisk(client);
        var running = agent.RunAsync(stop.Token);
        while (agent.Node?.Status?.NodeInfo is null) await Task.Delay(10, stop.Token);
        var (node, before) = (agent.Node, _api.Writes.Count);

        var changed = new Dictionary<string, string> { [WellKnownLabels.OperatingSystem] = "windows" };
        agent.Observe(node with { Metadata = node.Metadata! with { Labels = changed } });
        agent.Wake();
        while (_api.Writes.Count == before) await Task.Delay(10, stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        var expected = $$"""{"kubernetes.io/os":"linux","kubernetes.io/arch":"{{node.Status.NodeInfo.Architecture}}"}""";
        Assert.Contains(expected, _api.Writes.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_node_reports_the_features_of_its_runtime()
    {
        _world.Runtime.Features = new() { SupplementalGroupsPolicy = true };
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var agent = AgentWithDisk(client);

        var running = agent.RunAsync(stop.Token);
        while (agent.Node?.Status?.NodeInfo is null) await Task.Delay(10, stop.Token);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.True(agent.Node.Status.Features?.SupplementalGroupsPolicy);
    }

    [Fact]
    public async Task Only_the_healthy_devices_of_a_plugin_are_allocatable()
    {
        _devices.Add(new DeviceCount("a.b/gpu", 4, 3));
        await ReportAsync();
        var status = await ReportAsync(); // this report finds the first one's capacity in the Node
        Assert.Equal(("4", "3"), (status.Capacity!["a.b/gpu"].Text, status.Allocatable!["a.b/gpu"].Text));
    }

    [Fact]
    public void Extended_resources_in_the_capacity_become_allocatable()
    {
        var settings = KubeletSettings.From(new KubeletOptions { Kubeconfig = "k" }, "node");
        var status = new NodeStatus { Capacity = Amounts(4, "cpu", "a.b/new"), Allocatable = Amounts(3, "cpu", "a.b/gone") };

        Assert.Equal([("a.b/new", "4"), ("a.b/gone", null)], NodeBuilder.ExtendedChanges(settings, status));
        Assert.Empty(NodeBuilder.ExtendedChanges(settings, status with { Allocatable = Amounts(4, "a.b/new") }));

        static Dictionary<string, Quantity> Amounts(long amount, params string[] names) =>
            names.ToDictionary(name => name, _ => Quantity.FromValue(amount));
    }

    [Fact]
    public async Task A_volume_is_safe_to_mount_if_it_is_attached_after_its_use_was_reported()
    {
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var agent = AgentWithDisk(client);
        var running = agent.RunAsync(stop.Token);
        while (agent.Node?.Status?.NodeInfo is null) await Task.Delay(10, stop.Token);
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.False(agent.HasReported("disk"));

        foreach (var (version, isSafe) in new[] { ("1", false), ("1000", true) })
        {
            var status = new NodeStatus { VolumesAttached = [new() { Name = "disk" }] };
            agent.Observe(new() { Metadata = new() { ResourceVersion = version }, Status = status });
            Assert.Equal(isSafe, agent.HasReported("disk"));
        }
    }

    [Fact]
    public async Task A_node_without_an_address_is_not_ready_and_keeps_the_one_it_reported_before()
    {
        await ReportAsync("10.0.0.1");

        var status = await ReportAsync();

        Assert.Contains(status.Addresses!, a => a is { Type: "InternalIP", Address: "10.0.0.1" });
        Assert.Contains(status.Conditions!,
            c => c is { Type: "Ready", Status: "False", Message: "node has no IP address; set --node-ip" });
    }

    [Fact]
    public async Task Only_a_node_that_was_ready_reports_that_it_is_not()
    {
        _world.Runtime.Conditions.AddRange(new() { Type = "RuntimeReady", Status = true }, new() { Type = "NetworkReady", Status = true });

        await ReportAsync();
        await ReportAsync("10.0.0.1");
        await ReportAsync();

        Assert.Equal(["NodeReady", "NodeNotReady"], _world.Events.Select(e => e.Split("status is now: ")).SelectMany(parts => parts[1..]));
    }

    [Fact]
    public async Task The_status_is_reported_even_if_the_machine_cannot_be_measured()
    {
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var agent = new NodeAgent(client, KubeletSettings.From(new KubeletOptions { Kubeconfig = "k" }, "node"), MachineFacts.Read("/"),
            new NodeRoomReader("/", 0, new(2, null, null), () => throw new IOException()), _world.Runtime, _world.Runtime, () => ["disk"],
            _world, _world.Time, NullLogger.Instance);

        var running = agent.RunAsync(stop.Token);
        while (agent.Node?.Status?.NodeInfo is null && !running.IsCompleted) await Task.Delay(10, stop.Token);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task A_deleted_node_stays_deleted_and_has_no_lease()
    {
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var agent = AgentWithDisk(client);
        var running = agent.RunAsync(stop.Token);
        while (agent.Node?.Status?.NodeInfo is null) await Task.Delay(10, stop.Token);

        await client.Resource<MiniKube.Machinery.Api.Types.Core.Node>().DeleteAsync(null, "node", null, stop.Token);
        agent.ObserveDeletion();
        for (var before = _api.Writes.Count; _api.Writes.Count < before + 2; await Task.Delay(10, stop.Token)) agent.Wake();
        var renewing = new NodeLease(client, "node", () => agent.ExistingNode, _world.Time, NullLogger.Instance).RunAsync(stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(running, renewing));

        Assert.Null(agent.ExistingNode);
        Assert.NotNull(agent.Node); // pods and volumes are not checked against an unknown node
        Assert.Empty(_api.All("nodes"));
        Assert.Empty(_api.All("leases"));
    }

    [Fact]
    public async Task A_node_is_created_with_its_volumes_in_use()
    {
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource();
        var running = AgentWithDisk(client).RunAsync(stop.Token);
        await _api.UntilAsync(() => _api.All("nodes").Count > 0, "the node");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        Assert.Contains("\"volumesInUse\":[\"disk\"]", _api.Writes.First(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_node_takes_over_the_CSINode_of_a_deleted_one()
    {
        await using var client = _api.Client("kubelet");
        foreach (var uid in new[] { "old", "new" })
            await new CsiNodeObject(client, "node", () => new() { Metadata = new() { Name = "node", Uid = uid } }).WriteAsync([], default);

        var owners = Assert.Single(_api.All("csinodes"))["metadata"]!["ownerReferences"]!.AsArray();
        Assert.Equal("new", (string?)Assert.Single(owners)!["uid"]);
    }

    [Fact]
    public async Task Another_pod_CIDR_replaces_the_one_of_the_runtime_and_the_addresses_of_pods()
    {
        static string Config(string v4) => $$"""{"ranges": [[{"subnet": "{{v4}}"}], [{"subnet": "fd00:1::/64"}]], "dst": "0.0.0.0/0"}""";
        var services = _world.Services();
        var file = Path.Combine(services.Paths.Root, "net.conflist");
        await File.WriteAllTextAsync(file, Config("10.244.1.0/24"));
        var cni = new CniConfigFile(file);
        await using var worker = new PodWorker(services with { State = new(_world.Runtime, cni.IsStale) }, new PodTarget(Samples.Pod()));
        using var stop = new CancellationTokenSource();
        var loop = new PodCidrLoop(_world.Runtime, cni, () => { }, worker.Wake, _world.Time, NullLogger.Instance);
        var running = Task.WhenAll(worker.RunAsync(stop.Token), loop.RunAsync(stop.Token));
        await _world.SeeAsync(s => s is { Phase: "Running", PodIP: "10.244.1.5" });

        _world.Runtime.SandboxAddress = "10.244.3.2";
        loop.Observe(new() { Spec = new() { PodCIDR = "10.244.3.0/24", PodCIDRs = ["10.244.3.0/24", "fd00:1::/64"] } });

        await _world.SeeLaterAsync((s, _) => s is { Phase: "Running", PodIP: "10.244.3.2" });
        Assert.Equal(Config("10.244.3.0/24"), await File.ReadAllTextAsync(file));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Theory]
    [InlineData("99-loopback.conf", true)]
    [InlineData("10-calico.conflist", false)]
    public void A_restarted_kubelet_finds_stale_addresses_unless_another_plugin_assigns_them(string other, bool isStale)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_world.Services().Paths.Root, "cni")).FullName;
        var file = Path.Combine(folder, "10-containerd-net.conflist");
        File.WriteAllText(file, """{"subnet": "10.244.3.0/24"}""");
        File.WriteAllText(Path.Combine(folder, other), "{}");
        var cni = new CniConfigFile(file);

        cni.Update(["10.244.3.0/24"]);

        Assert.Equal((isStale, false), (cni.IsStale("10.244.1.5"), cni.IsStale("10.244.3.5")));
    }

    [Fact]
    public async Task A_node_reports_a_new_boot_once()
    {
        await ReportAsync();
        Assert.DoesNotContain(_world.Events, e => e.Contains("Rebooted", StringComparison.Ordinal));

        var boot = (await ReportAsync()).NodeInfo!.BootID;

        Assert.Equal($"Warning Rebooted: Node node has been rebooted, boot id: {boot}",
            Assert.Single(_world.Events, e => e.Contains("Rebooted", StringComparison.Ordinal)));
    }

    private NodeAgent AgentWithDisk(KubeClient client) =>
        new(client, KubeletSettings.From(new KubeletOptions { Kubeconfig = "k" }, "node"), MachineFacts.Read("/"),
            new NodeRoomReader("/", 0, new(2, null, null), () => new(0, 0, [])), _world.Runtime, _world.Runtime, () => ["disk"], _world,
            _world.Time, NullLogger.Instance);

    private async Task<NodeStatus> ReportAsync(params string[] addresses)
    {
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var settings = KubeletSettings.From(new KubeletOptions { Kubeconfig = "k", NodeIp = addresses }, "node");
        var bootId = Guid.NewGuid().ToString();
        var agent = new NodeAgent(client, settings, MachineFacts.Read("/") with { BootId = bootId },
            new NodeRoomReader("/", 0, new(2, null, null), () => new(0, 0, [])), _world.Runtime, _world.Runtime, () => [], _world,
            _world.Time, NullLogger.Instance)
        {
            CountDevices = _ => _devices,
        };
        var running = agent.RunAsync(stop.Token);
        while (agent.Node?.Status?.NodeInfo?.BootID != bootId) await Task.Delay(10, stop.Token);
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return agent.Node!.Status!;
    }

    private async Task<IReadOnlyDictionary<string, string>> RegisterAsync(string architecture, params string[] labels)
    {
        await using var client = _api.Client("kubelet");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var settings = KubeletSettings.From(new KubeletOptions { Kubeconfig = "k", NodeLabels = labels }, "node");
        var agent = new NodeAgent(client, settings, MachineFacts.Read("/") with { Architecture = architecture },
            new NodeRoomReader("/", 0, new(2, null, null), () => new(0, 0, [])), _world.Runtime, _world.Runtime, () => [], _world,
            _world.Time, NullLogger.Instance);
        var running = agent.RunAsync(stop.Token);
        while (agent.Node is null) await Task.Delay(10, stop.Token);
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return agent.Node.Labels;
    }
}
