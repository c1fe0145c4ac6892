using Grpc.Core;
using MiniKube.Node.Kubelet.Devices;
using static MiniKube.Kubelet.Tests.Devices.Plugins.PluginNode;
using static MiniKube.Kubelet.Tests.Samples;
using Lister = PodResourcesApi.V1.PodResourcesLister.PodResourcesListerClient;

namespace MiniKube.Kubelet.Tests.Devices.Plugins;

public sealed class DevicePluginTests
{
    [Fact]
    public async Task A_container_gets_the_preferred_devices_with_all_that_the_plugin_adds()
    {
        await using var node = new PluginNode();
        var plugin = await node.AddPluginAsync("abc", new() { GetPreferredAllocationAvailable = true, PreStartRequired = true });
        var pod = Wanting("p", 2);
        Assert.Equal("cb", await node.StartAsync(pod));
        await node.Parts.Source.PrepareAsync(pod, default);
        var withoutCdi = new PodDevices([node.Parts.Source], _ => throw new DeviceException("the runtime is too old"));
        var edits = await withoutCdi.EditsAsync(pod, pod.Spec!.Containers![0], default);

        Assert.Equal(["Allocate cb", "PreStart cb", "PreStart cb"], plugin.Calls);
        Assert.Equal([new("example.com/ids", "cb")], edits.Annotations);
        Assert.Equal([new() { ContainerPath = "/lib/x", HostPath = node.Paths.DevicePlugins + "/x", Readonly = true }], edits.Mounts);
        Assert.Equal([new() { ContainerPath = "/dev/x", HostPath = "/dev/zero", Permissions = "rw" }], edits.Devices);
        Assert.Equal(["example.com/x=cb"], edits.CdiDevices);
        await node.RestartAsync();
        await WaitsAsync("to register", node.StartContainersAsync(pod));
    }

    [Fact]
    public async Task Containers_reuse_the_devices_of_init_containers_but_not_those_of_sidecars()
    {
        await using var node = new PluginNode();
        await node.AddPluginAsync("abcd");
        Container[] init = [Needing("init", 2), Needing("sidecar", 1) with { RestartPolicy = "Always" }];
        Assert.Equal("ab a bc", await node.StartAsync(Wanting("p", 2).With(s => s with { InitContainers = init })));
        Assert.Equal("d", await node.StartAsync(Wanting("q", 1)));
    }

    [Fact]
    public async Task Pods_that_start_together_get_different_devices()
    {
        await using var node = new PluginNode();
        await node.AddPluginAsync("abcdef", new() { GetPreferredAllocationAvailable = true });
        var given = await Task.WhenAll(Enumerable.Range(0, 6).Select(i => node.StartAsync(Wanting($"p{i}", 1))));
        Assert.Equal("abcdef", string.Concat(given.Order(StringComparer.Ordinal)));
        await WaitsAsync("Requested: 1, Available: 0", node.StartAsync(Wanting("late", 1)));
        await node.Parts.Source.ReleaseAsync("p3", default);
        Assert.Equal(given[3], await node.StartAsync(Wanting("late", 1)));
    }

    [Fact]
    public async Task A_restarted_kubelet_knows_who_has_which_device()
    {
        await using var node = new PluginNode();
        var plugin = await node.AddPluginAsync("ab");
        await node.StartAsync(Wanting("p", 1));
        await node.StartAsync(Wanting("ended", 1));
        await node.Parts.Source.ReleaseAsync("ended", default);
        await node.RestartAsync();

        Assert.False(File.Exists(plugin.Socket));
        Assert.Equal([new(Resource, 2, 0)], node.Parts.Count(null));
        Assert.Equal(["p"], node.Parts.Source.Holders());
        Assert.Equal("a", await node.StartContainersAsync(Wanting("p", 1)));
        await node.AddPluginAsync("ab");
        Assert.Equal("b", await node.StartAsync(Wanting("q", 1)));
    }

    [Fact]
    public async Task After_a_reboot_a_pod_waits_for_its_plugin_and_only_a_missing_device_is_replaced()
    {
        await using var node = new PluginNode();
        await node.AddPluginAsync("cd");
        await node.StartAsync(Wanting("p", 2));
        await node.RestartAsync();
        await WaitsAsync("waiting for the device plugin of example.com/x", node.StartAsync(Wanting("p", 2)));
        var plugin = await node.AddPluginAsync("abd");
        Assert.Equal("da", await node.StartAsync(Wanting("p", 2)));
        Assert.Equal(["Allocate da"], plugin.Calls);
    }

    [Fact]
    public async Task Health_reaches_the_node_and_the_pod()
    {
        await using var node = new PluginNode();
        var (plugin, pod) = (await node.AddPluginAsync("abc"), Wanting("p", 2));
        await node.StartAsync(pod);
        node.Pods.Enqueue(pod);
        plugin.List("a", unhealthy: "bc");
        await node.UntilCountAsync(3, 1);
        await UntilAsync(() => node.Woken.Contains("p"));
        Assert.Equal(["a Healthy", "b Unhealthy"], Health());
        await WaitsAsync("Available: 0", node.StartAsync(Wanting("q", 1)));
        plugin.EndList();
        await node.UntilCountAsync(3, 0);
        Assert.Equal(["a Unknown", "b Unknown"], Health());

        IEnumerable<string> Health() =>
            node.Parts.Source.HealthOf(pod, pod.Spec!.Containers![0]).Single().Resources!.Select(r => $"{r.ResourceID} {r.Health}");
    }

    [Fact]
    public async Task The_resource_of_an_uninstalled_plugin_is_reported_as_zero_and_then_forgotten()
    {
        await using var node = new PluginNode();
        (await node.AddPluginAsync("ab")).EndList();
        await node.UntilCountAsync(2, 0);
        node.Time.Advance(TimeSpan.FromMinutes(6));
        Assert.Equal([new(Resource, 0, 0)], node.Parts.Count(new() { Capacity = Amounts(2) }));
        node.Pods.Enqueue(Wanting("waiting", 1));
        Assert.Single(node.Parts.Count(new() { Capacity = Amounts(0) }));
        node.Pods.Clear();
        Assert.Empty(node.Parts.Count(new() { Capacity = Amounts(0) }));
        Assert.Equal("", await node.StartAsync(Wanting("counted-only", 1)));
    }

    [Fact]
    public async Task A_plugin_from_the_registry_replaces_an_earlier_one_until_its_socket_goes()
    {
        await using var node = new PluginNode();
        await node.AddPluginAsync("a");
        await node.StartAsync(Wanting("p", 1));
        using (node.Parts.Registrar.Register(new() { Name = Resource, SupportedVersions = { "v1beta1" } }, node.NewPlugin("ab").Socket))
        {
            await node.UntilCountAsync(2, 2);
            Assert.Equal("b", await node.StartAsync(Wanting("q", 1)));
        }
        await node.UntilCountAsync(2, 0);
    }

    [Fact]
    public async Task A_failure_of_the_plugin_or_the_disk_takes_no_device()
    {
        await using var node = new PluginNode();
        var plugin = await node.AddPluginAsync("a");
        plugin.IsBroken = true;
        await WaitsAsync("Allocate failed due to rpc error: code = Internal desc = no firmware", node.StartAsync(Wanting("p", 1)));
        plugin.IsBroken = false;
        var obstacle = Directory.CreateDirectory(node.Paths.DeviceAssignments + ".new");
        await WaitsAsync("failed to write the checkpoint", node.StartAsync(Wanting("p", 1)));
        obstacle.Delete();
        Assert.Equal("a", await node.StartAsync(Wanting("q", 1)));
    }

    [Fact]
    public async Task A_pod_releases_its_devices_although_the_checkpoint_cannot_be_written()
    {
        await using var node = new PluginNode();
        await node.AddPluginAsync("a");
        await node.StartAsync(Wanting("p", 1));
        var obstacle = Directory.CreateDirectory(node.Paths.DeviceAssignments + ".new");
        await node.Parts.Source.ReleaseAsync("p", default);
        Assert.Empty(node.Parts.Source.Holders());
        obstacle.Delete();
        Assert.Equal("a", await node.StartAsync(Wanting("q", 1)));
        await node.RestartAsync();
        Assert.Equal(["q"], node.Parts.Source.Holders());
    }

    [Fact]
    public async Task A_damaged_checkpoint_is_kept_and_stops_only_pods_with_extended_resources()
    {
        await using var node = new PluginNode();
        await File.WriteAllTextAsync(node.Paths.DeviceAssignments, "{}");
        await node.RestartAsync();
        await Assert.ThrowsAsync<RpcException>(() => node.AddPluginAsync("a"));
        await WaitsAsync("cannot be read", node.StartAsync(Wanting("p", 1)));
        Assert.Equal("", await node.StartAsync(Pod(Container("plain"))));
        Assert.Equal("{}", await File.ReadAllTextAsync(node.Paths.DeviceAssignments));
    }

    [Fact]
    public async Task A_removed_socket_is_created_again()
    {
        await using var node = new PluginNode();
        var socket = node.Paths.DevicePlugins + "/kubelet.sock";
        File.Delete(socket);
        await UntilAsync(() =>
        {
            node.Time.Advance(TimeSpan.FromSeconds(10));
            return File.Exists(socket);
        });
        await node.AddPluginAsync("a");
        Assert.Equal("a", await node.StartAsync(Wanting("p", 1)));
    }

    [Fact]
    public async Task A_resource_that_a_claim_satisfies_takes_nothing_of_the_node()
    {
        await using var node = new PluginNode();
        await node.AddPluginAsync("a");
        ContainerExtendedResourceRequest[] mappings = [new() { ContainerName = "c", ResourceName = Resource }];
        var claimed = Wanting("p", 2) with { Status = new() { ExtendedResourceClaimStatus = new() { RequestMappings = mappings } } };
        Assert.Equal("", await node.StartAsync(claimed));
        Assert.Null(PodAdmission.Check(PodAdmission.AsRequested(claimed), [], Amounts(0), null));
        Assert.Null(PodAdmission.Check(Wanting("q", 1), [claimed], Amounts(1), null));
        Assert.Equal("OutOf" + Resource, PodAdmission.Check(Wanting("q", 2), [], Amounts(1), null)?.Reason);
    }

    [Fact]
    public async Task PodResources_shows_devices_and_claims()
    {
        await using var node = new PluginNode();
        (await node.AddPluginAsync("abc")).List("ab", unhealthy: "c");
        await node.UntilCountAsync(3, 2);
        node.Pods.Enqueue(Wanting("p", 1));
        node.Pods.Enqueue(Wanting("done", 1) with { Status = new() { Phase = "Succeeded" } });
        node.Claims.Add(new("shop", "gpu", "u", ["d"], ["p"]) { Devices = [new("d", "pool", "gpu-0", [], ["d/gpu=0"])] });
        await node.StartAsync(Wanting("p", 1));

        var folder = node.Paths.PodResources;
        var pod = Assert.Single((await CallAsync(folder, c => new Lister(c).ListAsync(new()))).PodResources);
        var (device, claim) = (Assert.Single(pod.Containers[0].Devices), Assert.Single(pod.Containers[0].DynamicResources));
        Assert.Equal((Resource, "a", 1L), (device.ResourceName, device.DeviceIds[0], device.Topology.Nodes[0].ID));
        Assert.Equal(("gpu", "gpu-0"), (claim.ClaimName, claim.ClaimResources[0].DeviceName));
        var one = await CallAsync(folder, c => new Lister(c).GetAsync(new() { PodNamespace = "shop", PodName = "p" }));
        Assert.Equal(pod, one.PodResources);
        await Assert.ThrowsAsync<RpcException>(() => CallAsync(folder, c => new Lister(c).GetAsync(new() { PodName = "p" })));
        var allocatable = await CallAsync(folder, c => new Lister(c).GetAllocatableResourcesAsync(new()));
        Assert.Equal(["a", "b"], allocatable.Devices.SelectMany(d => d.DeviceIds));
    }

    [Theory]
    [InlineData("v1alpha", Resource, "is not supported by kubelet")]
    [InlineData("v1beta1", "cpu", "is invalid")]
    [InlineData("v1beta1", "example.com/a b", "is invalid")]
    public async Task A_wrong_registration_is_refused(string version, string resource, string expected)
    {
        await using var node = new PluginNode();
        var error = await Assert.ThrowsAsync<RpcException>(() => node.RegisterAsync(new() { Version = version, ResourceName = resource }));
        Assert.Contains(expected, error.Status.Detail, StringComparison.Ordinal);
    }

    private static async Task WaitsAsync(string reason, Task start) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<DeviceException>(() => start)).Message, StringComparison.Ordinal);

    private static Dictionary<string, Quantity> Amounts(int count) => new() { [Resource] = Amount.FromUnits(count) };

    private static Container Needing(string name, int count) => Container(name) with { Resources = new() { Limits = Amounts(count) } };

    private static Pod Wanting(string name, int count) =>
        Pod(Needing("c", count)) with { Metadata = new() { Namespace = "shop", Name = name, Uid = name } };
}
