using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Simulator;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Observation;

namespace MiniKube.Testing.Tests.Simulation;

public sealed class SimulatedGpuTests
{
    private const string Template = """
        apiVersion: resource.k8s.io/v1
        kind: ResourceClaimTemplate
        metadata: {name: pair}
        spec:
          spec:
            devices:
              requests: [{name: gpus, exactly: {deviceClassName: gpu.simulator.mk.dev, count: 2}}]
              constraints: [{matchAttribute: gpu.simulator.mk.dev/linkGroup}]
        """;

    [Fact]
    public async Task A_failed_GPU_is_shown_to_its_pod_and_given_to_no_other_until_it_recovers()
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Whole with { Gpus = "4,linked=2" });
        await cluster.FailGpuAsync("node-1", 0);
        await cluster.ApplyAsync($"{Template}\n---\n{Claiming("first")}");
        await cluster.WaitForAsync("pod/first", pod => Health(pod) == "gpu-2=Healthy gpu-3=Healthy");
        await cluster.ApplyAsync(Claiming("second"));
        await cluster.WaitForAsync("pod/second", "PodScheduled=False");

        await cluster.FailGpuAsync("node-1", 3);
        await cluster.WaitForAsync("pod/first", pod => Health(pod) == "gpu-2=Healthy gpu-3=Unhealthy" && pod.Status("phase") == "Running");
        await cluster.RecoverGpuAsync("node-1", 0);
        await cluster.WaitForAsync("pod/second", "Ready");
        var unknown = await Assert.ThrowsAsync<TestClusterException>(() => cluster.FailGpuAsync("node-1", 4));
        Assert.Contains("node-1 has no GPU 4", unknown.Message, StringComparison.Ordinal);

        await cluster.AddNodeAsync("spare");
        await cluster.DeleteAsync("resourceslice/spare-gpu.simulator.mk.dev");
        await cluster.DeleteAsync("node/node-1");
        await cluster.WaitForListAsync("resourceslices", slices => slices is [var only] && only.NodeName() == "spare");
    }

    [Fact]
    public async Task A_failed_GPU_of_an_extended_resource_is_not_allocatable()
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Whole with { Gpus = "2,resource=a.b/gpu" });
        await cluster.ApplyAsync(Workloads.Pod("web", "resources: {limits: {a.b/gpu: 1}}"));
        await cluster.WaitForAsync("pod/web", pod => Health(pod) == "gpu-0=Healthy");

        await cluster.FailGpuAsync("node-1", 0);

        var status = (await cluster.GetAsync("node/node-1"))["status"]!;
        Assert.Equal("1 of 2", $"{status["allocatable"]!["a.b/gpu"]} of {status["capacity"]!["a.b/gpu"]}");
        await cluster.WaitForAsync("pod/web", pod => Health(pod) == "gpu-0=Unhealthy");
    }

    [Fact]
    public async Task A_start_with_other_GPUs_leaves_nothing_of_the_earlier_ones()
    {
        await using var cluster = await Clusters.StartBareAsync();

        Assert.Equal("1 class, 2 devices, model A100, capacity ", await AfterStartAsync(cluster, "2"));
        Assert.Equal("1 class, 3 devices, model H100, capacity ", await AfterStartAsync(cluster, "3,model=H100"));
        Assert.Equal("0 class, 0 devices, model A100, capacity 4", await AfterStartAsync(cluster, "4,resource=a.b/gpu"));
        Assert.Equal("0 class, 0 devices, model , capacity ", await AfterStartAsync(cluster, "none"));
    }

    [Fact]
    public void A_search_compares_how_many_devices_a_claim_has_but_not_which()
    {
        var slice = Source("resourceslices", """{"spec": {"devices": [{"name": "gpu-0"}, {"name": "gpu-10"}]}}""");
        var masks = new TextMasks([slice], [], []);
        string Fields(params string[] names)
        {
            var results = string.Join(',', names.Select(n => $$"""{"request": "r/{{n}}", "pool": "{{n}}", "device": "{{n}}"}"""));
            var claim = Source("resourceclaims", $$"""{"status": {"allocation": {"devices": {"results": [{{results}}]} } } }""");
            return string.Concat(new ObjectFields(claim, masks).Read());
        }

        Assert.Equal(Fields("a"), Fields("b"));
        Assert.NotEqual(Fields("a"), Fields("a", "b"));
        Assert.Equal(masks.Apply("runs on gpu-0"), masks.Apply("runs on gpu-10"));
    }

    private static async Task<string> AfterStartAsync(TestCluster cluster, string gpus)
    {
        var (options, control) = (new SimulatorOptions { Kubeconfig = cluster.KubeconfigPath, Gpus = gpus }, new SimulatorControl());
        await using var components = new RunningComponents(NullLoggerFactory.Instance);
        await components.StartAsync(services => services.AddSimulator(options, control));
        await control.Ready.WaitAsync(Clusters.Whole.WaitTimeout);
        var node = await cluster.GetAsync("node/simulated-1");
        var devices = (await cluster.ListAsync("resourceslices")).Sum(slice => slice["spec"]!["devices"]!.AsArray().Count);
        return $"{(await cluster.ListAsync("deviceclasses")).Count} class, {devices} devices, "
            + $"model {node["metadata"]!["labels"]!["gpu.simulator.mk.dev/model"]}, capacity {node["status"]!["capacity"]!["a.b/gpu"]}";
    }

    private static SourceObject Source(string resource, string json) =>
        new($"{resource}.resource.k8s.io", false, "", "x", JsonNode.Parse(json)!.AsObject());

    private static string Claiming(string name) =>
        Workloads.Pod(name, "resources: {claims: [{name: c}]}", "resourceClaims: [{name: c, resourceClaimTemplateName: pair}]");

    private static string Health(JsonNode pod) => string.Join(' ',
        (pod.App()?["allocatedResourcesStatus"]?[0]?["resources"]?.AsArray() ?? [])
            .Select(device => $"{device!["resourceID"]}={device["health"]}".Split('/')[^1]));
}
