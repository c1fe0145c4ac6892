using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.StaticPods;

namespace MiniKube.Kubelet.Tests.StaticPods;

public sealed class StaticPodSourceTests : IAsyncLifetime
{
    private const string Manifest =
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: st}
        spec:
          terminationGracePeriodSeconds: 60
          containers:
          - {name: main, image: "busybox:1.36", lifecycle: {preStop: {sleep: {seconds: 25}}}}
        """;

    private readonly WorkerWorld _world = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_manifest_that_returns_while_its_pod_is_still_ending_is_run_again()
    {
        using var stop = new CancellationTokenSource();
        var services = _world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        var file = Path.Combine(_folder, "pod.yaml");
        await File.WriteAllTextAsync(file, Manifest);
        var source = new StaticPodSource(_folder, "node-1", pods, _world.Runtime, _world.Time, NullLogger.Instance);
        var run = source.RunAsync(stop.Token);
        var first = (await _world.SeeAsync(s => s.Phase == "Running")).ContainerStatuses![0].ContainerID;

        File.Delete(file);
        await PassUntilAsync(() => _world.HasEvent("Normal Killing: Stopping container main"));
        await File.WriteAllTextAsync(file, Manifest);
        var again = _world.SeeAsync(s => s.ContainerStatuses?[0].ContainerID is { } id && id != first);
        await PassUntilAsync(() => again.IsCompleted);
        await again;

        await stop.CancelAsync();
        await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await pods.DrainAsync();
    }

    [Fact]
    public async Task A_manifest_that_was_changed_while_no_kubelet_ran_replaces_its_pod_without_an_API_server()
    {
        foreach (var name in (string[])["old", "new"])
        {
            using var stop = new CancellationTokenSource();
            var services = _world.Services();
            var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
            pods.Start(stop.Token);
            await File.WriteAllTextAsync(Path.Combine(_folder, "pod.yaml"), Manifest.Replace("main", name, StringComparison.Ordinal));
            var run = new StaticPodSource(_folder, "node-1", pods, _world.Runtime, _world.Time, NullLogger.Instance).RunAsync(stop.Token);
            await PassUntilAsync(() => _world.Runtime.CallsSoFar.Contains("start " + name));
            await stop.CancelAsync();
            await Task.WhenAll(run, pods.DrainAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Assert.Equal(["start old", "stop old", "start new"], _world.Runtime.Calls.Select(c => string.Join(' ', c.Split(' ').Take(2)))
            .Where(c => c is "start old" or "stop old" or "start new"));
    }

    [Fact]
    public async Task The_manifests_do_not_count_as_applied_while_the_runtime_is_away()
    {
        using var stop = new CancellationTokenSource();
        var services = _world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        await File.WriteAllTextAsync(Path.Combine(_folder, "pod.yaml"), Manifest);
        var source = new StaticPodSource(_folder, "node-1", pods, _world.Runtime, _world.Time, NullLogger.Instance);
        var failed = _world.Runtime.FailOnceAsync();
        var run = source.RunAsync(stop.Token);
        await failed;
        Assert.False(source.Applied.IsCompleted);

        await PassUntilAsync(() => source.Applied.IsCompleted);

        Assert.True(source.Applied.IsCompleted);
        Assert.Single(pods.List());
        await stop.CancelAsync();
        await Task.WhenAll(run, pods.DrainAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [Fact]
    public async Task A_preStop_hook_reaches_a_pod_that_has_no_stored_status()
    {
        using var listener = new TcpListener(IPAddress.Parse("127.0.0.2"), 0);
        listener.Start();
        _world.Runtime.SandboxAddress = "127.0.0.2";
        var hook = new LifecycleHandler { HttpGet = new HTTPGetAction { Port = ((IPEndPoint)listener.LocalEndpoint).Port } };
        var pod = Samples.Pod(Samples.Container("main") with { Lifecycle = new Lifecycle { PreStop = hook } });
        _world.Start(pod);
        await _world.SeeAsync(s => s.Phase == "Running");

        _world.Worker.Update(new PodTarget(pod, Removed: true));
        using var connection = await listener.AcceptSocketAsync().WaitAsync(TimeSpan.FromMinutes(1));
        await connection.ReceiveAsync(new byte[1024]);
        await connection.SendAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        await _world.Ended;

        Assert.False(_world.HasEvent("Warning FailedPreStopHook: PreStopHook failed"));
    }

    [Fact]
    public async Task The_path_can_name_a_single_manifest()
    {
        using var stop = new CancellationTokenSource();
        var services = _world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        var file = Path.Combine(_folder, "pod.yaml");
        await File.WriteAllTextAsync(file, Manifest);
        var source = new StaticPodSource(file, "node-1", pods, _world.Runtime, _world.Time, NullLogger.Instance);

        var run = source.RunAsync(stop.Token);
        await stop.CancelAsync();
        await Task.WhenAll(run, pods.DrainAsync())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal("st-node-1", Assert.Single(source.Wanted!).Name);
    }

    [Fact]
    public async Task A_kubelet_without_manifests_deletes_the_mirror_pods_of_an_earlier_run()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var api = new InMemoryApi();
        await using var client = api.Client("kubelet");
        var node = new Machinery.Api.Types.Core.Node { Metadata = new ObjectMeta { Name = "node-1", Uid = "n" } };
        await client.Resource<Pod>().CreateAsync(StaticManifest.Mirror(StaticManifest.Parse(Manifest, "node-1"), node, default),
            stop.Token);
        var services = _world.Services();
        var checkpoint = new PodCheckpoint(services.Paths, NullLogger.Instance);
        var pods = new PodManager(services, checkpoint, () => null);
        pods.Start(stop.Token);
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System);
        var source = new ApiPodSource(informers, "node-1", pods, checkpoint, TimeProvider.System, NullLogger.Instance);
        source.Register();
        var running = Task.WhenAll(informers.RunAsync(stop.Token), source.RunAsync(stop.Token));

        await new MirrorPods(null, source, pods, client, () => node, TimeProvider.System, NullLogger.Instance).RunAsync(stop.Token);

        var missing = await Assert.ThrowsAsync<StatusException>(() => client.Resource<Pod>().GetAsync("default", "st-node-1", stop.Token));
        Assert.True(missing.IsNotFound);
        await stop.CancelAsync();
        await Task.WhenAll(running, pods.DrainAsync())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task Mirror_pods_whose_deletion_hangs_do_not_delay_those_of_other_namespaces()
    {
        using var stop = new CancellationTokenSource();
        using var api = new InMemoryApi();
        using var webhook = new HangingWebhook(api, "slow");
        await using var client = api.Client("test");
        await using var slowed = InMemoryApi.Client("kubelet", webhook);
        var node = new Machinery.Api.Types.Core.Node { Metadata = new ObjectMeta { Name = "node-1", Uid = "n" } };
        var mirror = StaticManifest.Mirror(StaticManifest.Parse(Manifest, "node-1"), node, default);
        for (var i = 0; i < 20; i++)
            await client.Resource<Pod>().CreateAsync(
                mirror with { Metadata = mirror.Metadata! with { Namespace = "slow", Name = $"m{i}" } }, stop.Token);
        var services = _world.Services();
        var checkpoint = new PodCheckpoint(services.Paths, NullLogger.Instance);
        var pods = new PodManager(services, checkpoint, () => null);
        pods.Start(stop.Token);
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System);
        var source = new ApiPodSource(informers, "node-1", pods, checkpoint, TimeProvider.System, NullLogger.Instance);
        source.Register();
        var mirrors = new MirrorPods(null, source, pods, slowed, () => node, TimeProvider.System, NullLogger.Instance);
        var running = Task.WhenAll(informers.RunAsync(stop.Token), source.RunAsync(stop.Token), mirrors.RunAsync(stop.Token));
        await webhook.Called;

        await client.Resource<Pod>().CreateAsync(mirror, stop.Token);

        await api.UntilAsync(() => api.All("pods").Count == 20, "the deletion of the other mirror pod");
        await stop.CancelAsync();
        await Task.WhenAll(running, pods.DrainAsync())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task A_refused_mirror_pod_is_retried_with_the_new_node()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var api = new InMemoryApi();
        await using var client = api.Client("kubelet");
        var node = new Machinery.Api.Types.Core.Node { Metadata = new ObjectMeta { Name = "node-1", Uid = "old" } };
        var replacement = node with { Metadata = node.Metadata with { Uid = "new" } };
        api.OnWrite = (_, pod) =>
        {
            node = replacement;
            if ((string?)pod["metadata"]!["ownerReferences"]![0]!["uid"] != "new") throw ApiErrors.BadRequest("UID mismatch");
        };
        var services = _world.Services();
        var checkpoint = new PodCheckpoint(services.Paths, NullLogger.Instance);
        // The pod runs in another manager, so that no change of its status causes a retry.
        var (pods, idle) = (new PodManager(services, checkpoint, () => null), new PodManager(services, checkpoint, () => null));
        pods.Start(stop.Token);
        idle.Start(stop.Token);
        await File.WriteAllTextAsync(Path.Combine(_folder, "pod.yaml"), Manifest);
        var files = new StaticPodSource(_folder, "node-1", pods, _world.Runtime, _world.Time, NullLogger.Instance);
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System);
        var source = new ApiPodSource(informers, "node-1", idle, checkpoint, TimeProvider.System, NullLogger.Instance);
        source.Register();
        var mirrors = new MirrorPods(files, source, idle, client, () => node, TimeProvider.System, NullLogger.Instance);

        var running = Task.WhenAll(files.RunAsync(stop.Token), informers.RunAsync(stop.Token), source.RunAsync(stop.Token),
            mirrors.RunAsync(stop.Token));

        await api.UntilAsync(() => api.All("pods").Count == 1, "the mirror pod").WaitAsync(stop.Token);
        await stop.CancelAsync();
        await Task.WhenAll(running, pods.DrainAsync(), idle.DrainAsync())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task An_unreadable_manifest_keeps_only_static_pods_from_being_collected()
    {
        using var stop = new CancellationTokenSource();
        var services = _world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        var (kept, orphan) = (StaticManifest.Parse(Manifest, "node-1"), Samples.Pod(Samples.Container("main")));
        foreach (var pod in new[] { kept, orphan })
            await _world.Runtime.RunPodSandboxAsync(SandboxConfig.Build(pod, 0, services.Node.Sandbox, null), "", stop.Token);
        File.CreateSymbolicLink(Path.Combine(_folder, "loop.yaml"), "loop.yaml");
        var source = new StaticPodSource(_folder, "node-1", pods, _world.Runtime, _world.Time, NullLogger.Instance);
        var run = source.RunAsync(stop.Token);
        await source.Tried.WaitAsync(TimeSpan.FromMinutes(1));

        await new OrphanCollector(pods, _world.Runtime, services.Volumes, services.Cgroups, services.Paths, "/", source.Applied,
            NullLogger.Instance).RunOnceAsync(stop.Token);

        await PassUntilAsync(() => !pods.Knows(orphan.Uid) && !pods.Knows(kept.Uid));
        Assert.Equal(kept.Name, Assert.Single(await _world.Runtime.ListPodSandboxesAsync(null, stop.Token)).Metadata.Name);
        await stop.CancelAsync();
        await Task.WhenAll(run, pods.DrainAsync())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private async Task PassUntilAsync(Func<bool> reached)
    {
        for (var seconds = 0; seconds < 4000 && !reached(); seconds++)
        {
            _world.Time.Advance(1);
            await Task.Delay(5);
        }
    }
}
