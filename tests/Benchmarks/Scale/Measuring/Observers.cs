using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>The driver's connections to the API server, as an administrator, and what it observes through them.</summary>
internal sealed class Observers : IAsyncDisposable
{
    private const string Probes = "/api/v1/namespaces/default/configmaps";

    /// <summary>Patches of the same object would conflict on a slow server, and their retries would add to its load.</summary>
    private const int ProbeCount = 100;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(200), ListInterval = TimeSpan.FromMinutes(1);

    private readonly KubeClient _calls;
    private readonly KubeClient _watches;
    private readonly KubeClient _lists;

    public Observers(string kubeconfig)
    {
        var options = new KubeClientOptions { UserAgent = "mk-bench", Timeout = TimeSpan.FromSeconds(70) };
        (_calls, _watches, _lists) = (Connect(), Connect(), Connect());
        Calls = new TimedCalls(_calls.Raw, _lists.Raw, Tally);
        Pods = new PodWatch(Tally, TimeProvider.System);

        KubeClient Connect() => KubeClient.FromKubeConfig(kubeconfig, options);
    }

    /// <summary>What has been timed since somebody last took it.</summary>
    public Tally Tally { get; } = new();

    public TimedCalls Calls { get; }

    public PodWatch Pods { get; }

    public NodeWatch Nodes { get; } = new();

    /// <summary>A page of the API server, such as <c>/metrics</c>; null if it is not served now. The call is not timed.</summary>
    public async Task<string?> ReadAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            var response = await _calls.Raw.SendAsync(HttpMethod.Get, path, default, null, "*/*", cancellationToken);
            return response.IsSuccess ? System.Text.Encoding.UTF8.GetString(response.Body) : null;
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return null;
        }
    }

    public Task WatchAsync(CancellationToken cancellationToken) => Task.WhenAll(
        new Reflector<Pod>(_watches.Resource<Pod>(PodWatch.Reader), new(), Pods, TimeProvider.System, NullLogger.Instance)
            .RunAsync(cancellationToken),
        new Reflector<KubeNode>(_watches.Resource<KubeNode>(PodWatch.Reader), new(), Nodes, TimeProvider.System, NullLogger.Instance)
            .RunAsync(cancellationToken));

    public async Task CreateProbesAsync(CancellationToken cancellationToken)
    {
        for (var n = 0; n < ProbeCount; n++)
            await Calls.SendAsync(HttpMethod.Post, "configmaps", Probes, $$"""{"metadata":{"name":"probe-{{n}}"} }""", cancellationToken);
    }

    /// <summary>Reads and writes ConfigMaps at a steady rate, and checks the server's health. It does not wait for the responses, which
    /// would hide a standstill.</summary>
    public async Task ProbeAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(ProbeInterval);
        var open = new List<Task>();
        for (var number = 0; await timer.WaitForNextTickAsync(cancellationToken); number++)
        {
            open.RemoveAll(call => call.IsCompletedSuccessfully);
            await (open.Find(call => call.IsFaulted) ?? Task.CompletedTask);
            if (number % 5 == 0) open.Add(Calls.SendAsync(HttpMethod.Get, "livez", "/livez", null, cancellationToken));
            var probe = $"{Probes}/probe-{number % ProbeCount}";
            open.Add(Calls.SendAsync(HttpMethod.Get, "configmaps", probe, null, cancellationToken));
            open.Add(Calls.SendAsync(HttpMethod.Patch, "configmaps", probe, $$"""{"data":{"n":"{{number}}"} }""", cancellationToken));
        }
    }

    public async Task KeepListingAsync(string ns, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(ListInterval);
        while (await timer.WaitForNextTickAsync(cancellationToken)) await ListAsync(ns, cancellationToken);
    }

    public async Task ListAsync(string ns, CancellationToken cancellationToken)
    {
        await Calls.ListAsync("all pods", "/api/v1/pods", cancellationToken);
        await Calls.ListAsync("pods of a namespace", $"/api/v1/namespaces/{ns}/pods", cancellationToken);
        await Calls.ListAsync("all nodes", "/api/v1/nodes", cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _calls.DisposeAsync();
        await _watches.DisposeAsync();
        await _lists.DisposeAsync();
    }
}
