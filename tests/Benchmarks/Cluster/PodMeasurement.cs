using System.Diagnostics;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>How long pods take to start, one after the other and many at once, with their image present on every node.</summary>
internal static class PodMeasurement
{
    private const int SinglePods = 50;
    private const int ManyPods = 300;
    private const string Image = "registry.k8s.io/pause:3.6";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    public static async Task<Finding[]> OneByOneAsync(MeasuredCluster cluster)
    {
        await using var client = cluster.Connect();
        var (pods, times) = (client.Resource<Pod>(), new List<double>());
        for (var i = 0; i < SinglePods; i++)
        {
            var begin = Stopwatch.GetTimestamp();
            var pod = await pods.CreateAsync(new Pod
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = $"single-{i}" },
                Spec = new PodSpec { Containers = [new Container { Name = "pause", Image = Image }] },
            }, default);
            await MeasuredCluster.UntilAsync(ct => pods.GetAsync("default", pod.Name, ct), p => p.Status?.Phase == "Running", Patience);
            times.Add(Stopwatch.GetElapsedTime(begin).TotalSeconds);
        }

        await cluster.KubectlAsync("delete", "pods", "--all");
        return
        [
            new Finding("pod created to Running, median", Finding.Median(times), 0.7, "s", Finding.Spread(times)),
            new Finding("pod created to Running, slowest", times.Max(), 1.5, "s"),
        ];
    }

    public static async Task<Finding> AtOnceAsync(MeasuredCluster cluster)
    {
        var begin = Stopwatch.GetTimestamp();
        await cluster.KubectlAsync("create", "deployment", "many", $"--image={Image}", $"--replicas={ManyPods}");
        await cluster.KubectlAsync("rollout", "status", "deployment/many", "--timeout=10m");
        var seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        await cluster.KubectlAsync("delete", "deployment", "many");
        await using var client = cluster.Connect();
        var first = new ListOptions { Limit = 1 };
        await MeasuredCluster.UntilAsync(ct => client.Resource<Pod>().ListAsync("default", first, ct), l => l.Items.Count == 0, Patience);
        return new Finding($"deployment of {ManyPods} pods is ready", seconds, 60, "s");
    }
}
