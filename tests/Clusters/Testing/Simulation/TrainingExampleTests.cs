using Training;

namespace MiniKube.Testing.Tests.Simulation;

/// <summary>The files of deploy/examples/training.</summary>
public sealed class TrainingExampleTests : IDisposable
{
    private static readonly string Example = Path.Combine(AppContext.BaseDirectory, "training");
    private readonly string _config = Path.GetTempFileName();

    public void Dispose() => File.Delete(_config);

    [Fact]
    public async Task The_job_gets_four_linked_GPUs_of_the_coolest_node_and_waits_while_all_nodes_are_hot()
    {
        await using var extender = TemperatureExtender.Create();
        extender.Urls.Add("http://127.0.0.1:0");
        await extender.StartAsync();
        File.WriteAllText(_config, File.ReadAllText($"{Example}/scheduler.yaml").Replace("http://127.0.0.1:8888", extender.Urls.Single()));
        await using var cluster = await TestCluster.StartAsync(
            Clusters.Whole with { Nodes = 3, Gpus = "count=8,memory=80Gi,linked=4", SchedulerFlags = [$"--config={_config}"] });

        await SetTemperaturesAsync(cluster, 70, 30, 60);
        await cluster.ApplyAsync($"{Example}/job.yaml");
        var pod = (await cluster.WaitForListAsync("pods", pods => pods is [var p] && (string?)p["status"]?["phase"] == "Running"))[0];
        Assert.Equal("node-2", (string?)pod["spec"]!["nodeName"]);
        var results = Assert.Single(await cluster.ListAsync("resourceclaims"))["status"]!["allocation"]!["devices"]!["results"]!.AsArray();
        var slice = (await cluster.ListAsync("resourceslices")).Single(s => (string?)s["spec"]!["nodeName"] == "node-2");
        var gpus = slice["spec"]!["devices"]!.AsArray().Where(gpu => results.Any(r => (string?)r!["device"] == (string?)gpu!["name"]));
        Assert.Equal(4, Assert.Single(gpus.CountBy(gpu => (int)gpu!["attributes"]!["linkGroup"]!["int"]!)).Value);

        await SetTemperaturesAsync(cluster, 95, 95, 95);
        await cluster.PatchAsync("job/training", """{"spec": {"suspend": true}}""");
        await cluster.WaitForListAsync("pods", pods => pods.Count == 0);
        await cluster.PatchAsync("job/training", """{"spec": {"suspend": false}}""");
        await cluster.WaitForListAsync("pods", pods => pods.Any(p => p.ToJsonString().Contains("3 node(s) were too hot")));
    }

    private static async Task SetTemperaturesAsync(TestCluster cluster, params int[] degrees)
    {
        foreach (var (i, t) in degrees.Index())
            await cluster.PatchAsync($"node/node-{i + 1}", $$"""{"metadata": {"annotations": {"example.com/temperature": "{{t}}"} } }""");
        await cluster.WaitForRestAsync();
    }
}
