using System.Diagnostics;
using Grpc.Core;
using MiniKube.EndToEnd.Tests.Machine;
using MiniKube.Machinery.Grpc.Client;
using PodResourcesApi.V1;

namespace MiniKube.EndToEnd.Tests;

/// <summary>A DRA driver and a device plugin run on node-3, and put devices into its containers.</summary>
[Collection(ClusterCollection.Name)]
public sealed class DeviceTests(LocalClusterFixture cluster) : IAsyncLifetime
{
    /// <summary>Unlike <c>/dev/zero</c>, a container can open this device only if its cgroup was changed to allow that.</summary>
    private const string HostDevice = "/dev/loop-control";

    /// <summary>Where <c>./mk test</c> puts a containerd with CDI.</summary>
    private const string NewRuntime = "/var/cache/mk-lab/bin/cdi";

    private const string SecondPod = """
        apiVersion: v1
        kind: Pod
        metadata: {name: second-stick}
        spec:
          nodeName: node-3
          terminationGracePeriodSeconds: 1
          containers: [{name: stick, image: "busybox:1.35", command: [sleep, "1000"], resources: {limits: {example.com/stick: 1}}}]
        """;

    private static readonly string Mk = $"{LocalClusterFixture.Root}/mk";
    private static readonly string Manifests = $"{LocalClusterFixture.Root}/tests/EndToEnd/Machine/devices.yaml";
    private Process[] _drivers = [];
    private bool _isRuntimeReplaced;

    public async ValueTask InitializeAsync()
    {
        await cluster.EnsureHealthyAsync();
        _drivers = [StartDriver("dra"), StartDriver("plugin")];
    }

    public async ValueTask DisposeAsync()
    {
        await cluster.ShellAsync($"kubectl delete pod second-stick --wait=false; kubectl delete -f {Manifests} --timeout=60s");
        foreach (var driver in _drivers)
        {
            driver.StandardInput.Close();
            await driver.WaitForExitAsync();
            driver.Dispose();
        }

        if (!_isRuntimeReplaced) return;
        (await cluster.MkAsync("stop containerd-node-3")).MustSucceed();
        await cluster.StartAgainAsync("containerd-node-3");
        await KubectlAsync("wait --for=condition=Ready node/node-3 --timeout=300s");
    }

    [Fact]
    public async Task Containers_keep_the_devices_of_a_driver_and_a_plugin_through_a_restart_of_the_kubelet()
    {
        const string Containers = "get pod devices -o jsonpath='{.status.containerStatuses[*].containerID}'";
        await KubectlAsync($"apply -f {Manifests}");
        await ReplaceOldRuntimeAsync();
        await KubectlAsync("wait --for=condition=Ready pod/devices --timeout=300s");
        var (stick, containers) = (await OpenDevicesAsync("devices", "stick"), await KubectlAsync(Containers));
        Assert.Matches("^stick-[01]$", stick);
        await UntilListedAsync($"card:card-0 stick:{stick}");

        (await cluster.ShellAsync($"{Mk} kill kubelet-node-3 && {Mk} start kubelet-node-3")).MustSucceed();
        await UntilListedAsync($"card:card-0 stick:{stick}");
        (await cluster.KubectlAsync("create -f -", SecondPod)).MustSucceed();
        await KubectlAsync("wait --for=condition=Ready pod/second-stick --timeout=300s");
        Assert.Equal(stick == "stick-0" ? "stick-1" : "stick-0", await OpenDevicesAsync("second-stick", "stick"));
        Assert.Equal(stick, await OpenDevicesAsync("devices", "stick"));
        Assert.Equal("card-0", await OpenDevicesAsync("devices", "card"));
        Assert.Equal(containers, await KubectlAsync(Containers));

        var claim = await KubectlAsync("get resourceclaims -o jsonpath='{.items[0].metadata.uid}'");
        (await cluster.MkAsync($"ssh node-3 -- test -f /var/run/cdi/{claim}.json")).MustSucceed();
        await KubectlAsync("delete pods devices second-stick");
        (await cluster.MkAsync($"ssh node-3 -- test ! -f /var/run/cdi/{claim}.json")).MustSucceed();
        await UntilListedAsync("");
    }

    /// <summary>On containerd 1.6, the pod waits with an event that names it. Upgrading the runtime is enough to start the pod.</summary>
    private async Task ReplaceOldRuntimeAsync()
    {
        var runtime = await KubectlAsync("get node node-3 -o jsonpath={.status.nodeInfo.containerRuntimeVersion}");
        if (!runtime.Contains("1.6.", StringComparison.Ordinal)) return;
        await Shell.UntilAsync("an event names the runtime", async () =>
        {
            var events = await KubectlAsync("get events --field-selector involvedObject.name=devices");
            return (events.Split('\n').Any(line => line.Contains("does not support CDI", StringComparison.Ordinal)
                && line.Contains(runtime.Split('/')[^1], StringComparison.Ordinal)), events);
        });
        _isRuntimeReplaced = true;
        (await cluster.ShellAsync(
            $"ls {NewRuntime}/containerd && {Mk} stop containerd-node-3 && PATH={NewRuntime}:$PATH {Mk} start containerd-node-3"))
            .MustSucceed();
    }

    /// <summary>Waits until the PodResources API knows the plugin's devices, and lists these pairs of container and device.</summary>
    private static Task UntilListedAsync(string expected) => Shell.UntilAsync($"PodResources lists \"{expected}\"", async () =>
    {
        using var channel = GrpcChannels.Open($"unix://{LocalClusterFixture.Paths.Node(3)}/kubelet/pod-resources/kubelet.sock");
        var client = new PodResourcesLister.PodResourcesListerClient(channel);
        try
        {
            var allocatable = await client.GetAllocatableResourcesAsync(new AllocatableResourcesRequest());
            var list = await client.ListAsync(new ListPodResourcesRequest());
            var held = list.PodResources.SelectMany(pod => pod.Containers).SelectMany(DevicesOf).Order(StringComparer.Ordinal);
            return (allocatable.Devices.Sum(d => d.DeviceIds.Count) == 2 && string.Join(' ', held) == expected, $"{allocatable}\n{list}");
        }
        catch (RpcException e)
        {
            return (false, e.Message);
        }
    });

    private static IEnumerable<string> DevicesOf(ContainerResources container) => container.Devices.SelectMany(d => d.DeviceIds)
        .Concat(container.DynamicResources.SelectMany(claim => claim.ClaimResources).Select(d => d.DeviceName))
        .Select(device => $"{container.Name}:{device}");

    /// <summary>Opens every card and stick that a container has, and returns their names.</summary>
    private Task<string> OpenDevicesAsync(string pod, string container) => KubectlAsync(
        $"exec {pod} -c {container} -- sh -ec 'cd /dev; for d in card-* stick-*; do [ ! -c $d ] || echo $d <$d; done'");

    private async Task<string> KubectlAsync(string arguments) => (await cluster.KubectlAsync(arguments)).MustSucceed().Output.Trim();

    private static Process StartDriver(string kind)
    {
        var (own, paths) = (new DirectoryInfo(AppContext.BaseDirectory), LocalClusterFixture.Paths);
        var program = $"{own.FullName}../../DeviceDriver/{own.Name}/mk-test-device-driver";
        return Process.Start(new ProcessStartInfo(Mk, ["ssh", "node-3", "--", program, kind, HostDevice])
        {
            RedirectStandardInput = true,
            Environment = { ["MK_STATE"] = paths.Root, ["KUBECONFIG"] = paths.AdminKubeconfig, ["MK_NO_BUILD"] = "1" },
        })!;
    }
}
