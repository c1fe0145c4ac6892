using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.StaticPods;

namespace MiniKube.Kubelet.Tests;

public sealed class StaticPodSourceTests : IAsyncDisposable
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
        var source = new StaticPodSource(_folder, "node-1", pods, _world.Time, NullLogger.Instance);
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

    private async Task PassUntilAsync(Func<bool> reached)
    {
        for (var seconds = 0; seconds < 4000 && !reached(); seconds++)
        {
            _world.Time.Advance(1);
            await Task.Delay(5);
        }
    }
}
