using System.Text;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>Nodes with devices, and waiting pods. Each pod has a claim of its own, with a selector and a constraint.</summary>
internal sealed class DeviceWorkload(KubeClient client, DeviceBenchmarkOptions options)
{
    public const int DevicesPerNode = 8, PodsPerNode = 110;

    private const string Class = """
        {"metadata": {"name": "gpu"}, "spec": {"selectors": [{"cel": {"expression": "device.driver == 'gpu.example.com'"}}]}}
        """;

    public async Task CreateAsync()
    {
        await CreateAsync<DeviceClass>(1, _ => Class);
        await CreateAsync<Node>(options.Nodes, NodeOf);
        await CreateAsync<ResourceSlice>(options.Nodes, SliceOf);
        if (options.PerPod > 0) await CreateAsync<ResourceClaim>(options.Pods, ClaimOf);
        await CreateAsync<Pod>(options.Pods, PodOf);
    }

    /// <exception cref="InvalidDataException">A claim has too few devices, or a device was given twice.</exception>
    public async Task VerifyAsync()
    {
        var claims = await client.Resource<ResourceClaim>().ListAsync(null, null, Scratch.Interrupted);
        var devices = claims.Items.SelectMany(c => c.Status?.Allocation?.Devices?.Results ?? []).DistinctBy(r => (r.Pool, r.Device));
        var (found, expected) = (devices.Count(), options.Pods * options.PerPod);
        if (found != expected) throw new InvalidDataException($"{found} different devices were allocated instead of {expected}");
    }

    private Task CreateAsync<T>(int count, Func<int, string> json)
        where T : class, IKubeObject =>
            Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = Scratch.Interrupted },
                async (i, stop) => await client.Resource<T>().CreateAsync(ApiJson.Deserialize<T>(Encoding.UTF8.GetBytes(json(i))), stop));

    private static string NodeOf(int i) => $$"""
        {"metadata": {"name": "gpu-{{i}}", "labels": {"kubernetes.io/hostname": "gpu-{{i}}"} },
         "status": {"capacity": {"cpu": "64", "memory": "256Gi", "pods": "{{PodsPerNode}}"} } }
        """;

    private static string SliceOf(int i) => $$"""
        {"metadata": {"name": "gpu-{{i}}"}, "spec": {"driver": "gpu.example.com", "nodeName": "gpu-{{i}}",
         "pool": {"name": "gpu-{{i}}", "generation": 1, "resourceSliceCount": 1},
         "devices": [{{string.Join(',', Enumerable.Range(0, DevicesPerNode).Select(d => DeviceOf(i, d)))}}]} }
        """;

    private static string DeviceOf(int node, int i) => $$"""
        {"name": "gpu-{{i}}", "capacity": {"memory": {"value": "80Gi"} },
         "attributes": {"model": {"string": "A100"}, "serial": {"string": "{{node}}-{{i}}"}, "linkGroup": {"int": {{i / 4}} } } }
        """;

    private string ClaimOf(int i) => $$"""
        {"metadata": {"name": "job-{{i}}", "namespace": "default"}, "spec": {"devices": {
         "requests": [{"name": "gpus", "exactly": {"deviceClassName": "gpu", "count": {{options.PerPod}},
           "selectors": [{"cel": {"expression": "device.attributes['gpu.example.com'].model == 'A100'"} }]} }],
         "constraints": [{"matchAttribute": "gpu.example.com/linkGroup"}]} } }
        """;

    private string PodOf(int i)
    {
        var claim = options.PerPod == 0 ? "" : $$"""{"name": "gpus", "resourceClaimName": "job-{{i}}"}""";
        return $$"""
            {"metadata": {"name": "job-{{i}}", "namespace": "default"}, "spec": {"resourceClaims": [{{claim}}],
             "containers": [{"name": "c", "image": "trainer:1", "resources": {"requests": {"cpu": "100m", "memory": "1Gi"} } }]} }
            """;
    }
}
