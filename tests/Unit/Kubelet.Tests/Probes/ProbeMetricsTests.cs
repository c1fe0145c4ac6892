using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Probes;

public sealed class ProbeMetricsTests
{
    [Fact]
    public async Task Probes_are_counted_until_their_pod_ends()
    {
        const string Labels = "container=\"main\",namespace=\"shop\",pod=\"web\",probe_type=\"Readiness\"";
        var pod = Pod(Container("main") with { ReadinessProbe = new Probe() });
        await using var world = new WorkerWorld();
        world.Start(pod);
        await world.SeeAsync(s => s.ContainerStatuses![0].Ready);
        Assert.Contains($"prober_probe_total{{{Labels},pod_uid=\"u-1\",result=\"successful\"}} 1", Series(world.ProbeMetrics));
        Assert.Contains($"prober_probe_duration_seconds_count{{{Labels}}} 1", Series(world.ProbeMetrics));

        world.Worker.Update(new PodTarget(pod, Failure: new PodFailure("DeadlineExceeded", "too late")));
        await world.SeeAsync(s => s.Phase == "Failed"
            && s.Conditions!.Any(c => c is { Type: "PodReadyToStartContainers", Status: "False" }));
        Assert.Empty(Series(world.ProbeMetrics));
    }

    [Fact]
    public void The_series_of_a_pod_are_limited()
    {
        var metrics = new ProbeMetrics();
        for (var i = 0; i < 2 * ProbeMetrics.MaxProbesPerPod; i++)
            metrics.Record(new ProbeTarget(Pod(), Container($"c{i}"), "id", ""), ProbeKind.Liveness, ProbeVerdict.Failure, TimeSpan.Zero);
        Assert.Equal(ProbeMetrics.MaxProbesPerPod, Series(metrics).Length);
    }

    private static string[] Series(ProbeMetrics metrics) =>
        [.. metrics.Render().Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith('#'))];
}
