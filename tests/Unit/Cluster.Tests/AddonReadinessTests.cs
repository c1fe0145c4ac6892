using MiniKube.Cluster.Tests.Joining;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cluster.Tests;

public sealed class AddonReadinessTests : IDisposable
{
    private const string Running = """{"running": {"startedAt": "2020-01-01T00:00:00Z"}}""";
    private const string Crashing = """{"waiting": {"reason": "CrashLoopBackOff"}}""";

    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-addons-").FullName);
    private int _looks;
    private bool _isDeleted;

    public AddonReadinessTests()
    {
        foreach (var addon in Addon.All) Directory.CreateDirectory(Path.Combine(_paths.Containers(1), addon.Program));
    }

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public async Task An_add_on_that_keeps_crashing_fails_the_start_with_its_log()
    {
        var logs = Directory.CreateDirectory(Path.Combine(_paths.PodLogs(1), "kube-system_mk-metrics_1", "main"));
        await File.WriteAllTextAsync(Path.Combine(logs.FullName, "3.log"), "No usable version of libssl was found\n");

        var failure = await Assert.ThrowsAsync<ClusterException>(() => WaitAsync(() => Pod("mk-metrics", "m1", Crashing, _looks++)));
        Assert.Matches("(?s)mk-metrics keeps crashing.*libssl", failure.Message);
    }

    [Fact]
    public async Task One_that_was_crashing_before_the_start_gets_a_new_pod() =>
        Assert.Empty(await WaitAsync(() => _isDeleted ? Pod("mk-metrics") : Pod("mk-metrics", "m1", Crashing, 9)));

    [Fact]
    public async Task One_that_crashes_on_another_machine_is_reported() => Assert.Contains(
        "the pod mk-metrics on m2 is not ready (CrashLoopBackOff)", await WaitAsync(() => Pod("mk-metrics", "m2", Crashing, 9)));

    [Fact]
    public async Task A_status_from_before_the_reboot_does_not_count()
    {
        Directory.Delete(Path.Combine(_paths.Containers(1), "mk-metrics"));

        var failure = await Assert.ThrowsAsync<ClusterException>(() => WaitAsync(() => Pod("mk-metrics"), TimeSpan.Zero));
        Assert.Contains("mk-metrics on m1 is not ready", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_without_a_probe_is_ready_as_soon_as_it_has_synced()
    {
        var logs = Directory.CreateDirectory(Path.Combine(_paths.PodLogs(1), "kube-system_mk-metrics_1", "main"));
        await File.WriteAllTextAsync(Path.Combine(logs.FullName, "0.log"), "Caches are synced\n");

        Assert.Empty(await WaitAsync(
            () => Pod("mk-metrics").Replace("2020-01-01T00:00:00", $"{DateTime.UtcNow:s}", StringComparison.Ordinal), TimeSpan.Zero));
    }

    [Fact]
    public async Task Pods_that_keep_getting_further_may_take_longer_than_the_timeout()
    {
        var time = new SteppedTime();
        Assert.Empty(await WaitAsync(() =>
        {
            time.Skip(LocalCluster.DefaultTimeout * 0.9);
            var reached = string.Concat(Enumerable.Repeat("""{"type": "Step", "status": "True"}, """, ++_looks));
            return _looks > 3 ? Pod("mk-metrics")
                : Pod("mk-metrics", state: "{}").Replace("\"conditions\": [", "\"conditions\": [" + reached, StringComparison.Ordinal);
        }, time: time));
    }

    private static string Pod(string program, string node = "m1", string state = Running, int restarts = 0) => $$$"""
        {"metadata": {"name": "{{{program}}}", "uid": "1"},
         "spec": {"nodeName": "{{{node}}}", "containers": [{"name": "main", "image": "ours", "command": ["{{{program}}}"]}]},
         "status": {"conditions": [{"type": "Ready", "status": "{{{state == Running}}}"}], "containerStatuses":
           [{"name": "main", "state": {{{state}}}, "restartCount": {{{restarts}}}, "containerID": "containerd://{{{program}}}"}]}}
        """;

    private async Task<IReadOnlyList<string>> WaitAsync(Func<string> metrics, TimeSpan? timeout = null, TimeProvider? time = null)
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) =>
        {
            _isDeleted |= http.Request.Method == "DELETE";
            return FakeApi.JsonAsync(http, $$"""{"items": [{{Pod("mk-dns")}}, {{Pod("mk-local-provisioner")}}, {{metrics()}}]}""");
        };
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri($"http://127.0.0.1:{api.Port}") });
        time ??= TimeProvider.System;
        var cluster = new LocalCluster(MachineKind.Definition, MachineFolderFixture.Spec, _paths, time)
        {
            Timeout = timeout ?? LocalCluster.DefaultTimeout,
        };
        return await new AddonReadiness(cluster, client, "ours", time) { Patience = TimeSpan.Zero }.WaitAsync(CancellationToken.None);
    }

    /// <summary>Has real timers, and timestamps that only the test advances.</summary>
    private sealed class SteppedTime : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public void Skip(TimeSpan span) => Interlocked.Add(ref _ticks, span.Ticks);

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);
    }
}
