using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Kubelet.Tests;

/// <summary>Running pods for the kubelet's server to find.</summary>
internal sealed class ServedPods : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();

    public ServedPods()
    {
        var services = World.Services();
        Manager = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        Manager.Start(_stop.Token);
    }

    public WorkerWorld World { get; } = new();

    public PodManager Manager { get; }

    public static Pod Pod(string ns, string name, params Container[] containers) =>
        Samples.Pod(containers) with { Metadata = new ObjectMeta { Namespace = ns, Name = name, Uid = $"{ns}-{name}" } };

    public static DefaultHttpContext Request(string ns, string pod) =>
        new() { Request = { RouteValues = { ["ns"] = ns, ["pod"] = pod, ["container"] = "main" } } };

    public ContainerLookup Lookup(IContainerRuntime runtime) =>
        new(Manager, new LookupTurns(new RuntimeLookup(runtime)), new ServerLimits(new()).ForwardedConnections);

    public async Task RunAsync(params Pod[] pods)
    {
        foreach (var pod in pods) Manager.Apply(pod);
        await World.SeeLaterAsync((_, _) => pods.All(pod => World.Latest(pod.Uid)?.Phase == "Running"));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Manager.DrainAsync();
        await World.DisposeAsync();
        _stop.Dispose();
    }
}
