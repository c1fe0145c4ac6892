using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Scheduler.Tests.Extenders;

namespace MiniKube.Scheduler.Tests;

/// <summary>The scheduler as its process runs it, against a server.</summary>
public sealed class WholeSchedulerTests : IDisposable
{
    private const string Pods = "/api/v1/namespaces/default/pods";
    private readonly string _folder = Directory.CreateTempSubdirectory("scheduler").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Pods_are_bound_told_about_and_the_lease_is_taken_and_freed()
    {
        await using var cluster = await FakeCluster.StartAsync();
        for (var i = 1; i <= 3; i++) cluster.Put("/api/v1/nodes", Make.Node($"node-{i}", cpu: "8"));
        cluster.Put(Pods, Make.Pod("early", cpu: "1"));
        using var stop = new CancellationTokenSource();
        var run = SchedulerApp.RunAsync(Options(cluster), NullLoggerFactory.Instance, stop.Token);
        await UntilAsync(() => cluster.NodeOf("early") is not null);
        for (var i = 0; i < 60; i++) cluster.Put(Pods, Make.Pod($"p{i}", cpu: "100m"));
        cluster.Put(Pods, Make.Pod("huge", cpu: "64"));
        await UntilAsync(() => cluster.Placed() == 61);
        await UntilAsync(() => cluster.Get($"{Pods}/huge")?["status"]?["conditions"] is not null);
        var condition = cluster.Get($"{Pods}/huge")!["status"]!["conditions"]![0]!;
        Assert.Equal("PodScheduled False Unschedulable", $"{condition["type"]} {condition["status"]} {condition["reason"]}");
        await UntilAsync(
            () => cluster.Events.Any(e => e.StartsWith("0/3 nodes are available: 3 Insufficient cpu.", StringComparison.Ordinal)));
        await UntilAsync(() => cluster.Events.Contains("Successfully assigned default/early to " + cluster.NodeOf("early")));
        const string lease = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler";
        Assert.NotNull(cluster.Get(lease)?["spec"]?["holderIdentity"]);
        await stop.CancelAsync();
        await run;
        Assert.NotNull(cluster.Get(lease)?["spec"]);
        Assert.Null(cluster.Get(lease)!["spec"]!["holderIdentity"]);
    }

    [Fact]
    public async Task Events_name_the_profile_of_their_pod()
    {
        await using var cluster = await FakeCluster.StartAsync();
        var pod = Make.Pod("p");
        cluster.Put(Pods, pod with { Spec = pod.Spec! with { SchedulerName = "second" } });
        var config = Path.Combine(_folder, "config.yaml");
        await File.WriteAllTextAsync(config, """
            apiVersion: kubescheduler.config.k8s.io/v1
            kind: KubeSchedulerConfiguration
            profiles: [{schedulerName: default-scheduler}, {schedulerName: second}]
            """);
        using var stop = new CancellationTokenSource();
        var run = SchedulerApp.RunAsync(Options(cluster) with { Config = config }, NullLoggerFactory.Instance, stop.Token);
        await UntilAsync(() => !cluster.Reporters.IsEmpty);
        await stop.CancelAsync();
        await run;
        Assert.Equal("second", cluster.Reporters.First());
    }

    [Fact]
    public async Task A_later_status_keeps_a_nomination_that_is_not_written_yet()
    {
        await using var cluster = await FakeCluster.StartAsync();
        await using var client = KubeClient.FromKubeConfig(cluster.WriteKubeconfig(_folder), new KubeClientOptions());
        var pod = Make.Pod("p");
        cluster.Put(Pods, pod);
        var writer = new PodStatusWriter(client, TimeProvider.System, NullLogger.Instance);
        writer.Unscheduled(Make.Info(pod), "Unschedulable", "first", "a");
        writer.Unscheduled(Make.Info(pod), "Unschedulable", "second", null);
        using var stop = new CancellationTokenSource();
        var run = writer.RunAsync(stop.Token);
        await UntilAsync(() => cluster.Get($"{Pods}/p")?["status"]?["conditions"] is not null);
        await stop.CancelAsync();
        await Task.WhenAny(run);
        Assert.Equal("a", (string?)cluster.Get($"{Pods}/p")!["status"]!["nominatedNodeName"]);
    }

    [Fact]
    public async Task Extenders_get_the_parts_of_pods_nodes_and_victims_that_no_plugin_needs()
    {
        await using var cluster = await FakeCluster.StartAsync();
        await using var extender = await FakeExtender.StartAsync();
        var node = Make.Node("a");
        cluster.Put("/api/v1/nodes", node with { Status = node.Status! with { NodeInfo = new() { Architecture = "arm64" } } });
        foreach (var pod in new[] { Make.Pod("low", cpu: "3", node: "a"), Make.Pod("high", cpu: "3", priority: 9), Make.Pod("small") })
            cluster.Put(Pods, pod with { Spec = pod.Spec! with { SecurityContext = new() { RunAsUser = 7 } } });
        var config = Path.Combine(_folder, "scheduler.yaml");
        File.WriteAllText(config, $"{FakeExtender.Head}extenders: [{{urlPrefix: '{extender.Url}', filterVerb: f, preemptVerb: p}}]");
        using var stop = new CancellationTokenSource();
        var run = SchedulerApp.RunAsync(Options(cluster) with { Config = config }, NullLoggerFactory.Instance, stop.Token);
        await UntilAsync(() => extender.Requests.Count == 2);
        await stop.CancelAsync();
        await run;
        var (filter, victim) = (extender.Requests["f"], extender.Requests["p"]["NodeNameToVictims"]!["a"]!["Pods"]![0]);
        Assert.Equal("arm64", (string?)filter["Nodes"]!["items"]![0]!["status"]!["nodeInfo"]!["architecture"]);
        Assert.All([filter["Pod"], victim], pod => Assert.Equal(7, (int?)pod!["spec"]!["securityContext"]!["runAsUser"]));
    }

    private SchedulerOptions Options(FakeCluster cluster)
    {
        string[] args = ["--kubeconfig", cluster.WriteKubeconfig(_folder), "--secure-port=0"];
        return FlagBinder.Bind<SchedulerOptions>("mk-scheduler", args, "MK_SCHEDULER", _ => null).Options!;
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition()) await Task.Delay(10, limit.Token);
    }
}
