using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.ControllerManager.Tuning;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.World;

/// <summary>The real controllers on an in-memory API, with a kubelet that starts every pod at once on node-1.</summary>
internal sealed class ControllerWorld : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ControllerContext _context;
    private readonly Task _running;
    private readonly ConcurrentDictionary<string, IController> _controllers = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _addresses;

    /// <param name="paused">Whether only the informers run until <see cref="Resume"/>.</param>
    public ControllerWorld(ControllerManagerOptions? options = null, bool paused = false, TimeProvider? time = null)
    {
        if (!paused) Resume();
        Api.OnWrite = StartPod;
        Client = Api.Client("test");
        var rights = new ControllerRights(Api);
        var informers = new InformerFactory(InMemoryApi.Client("informers", rights), NullLoggerFactory.Instance, TimeProvider.System,
            KeptPods.Reader);
        options ??= new ControllerManagerOptions();
        _context = new ControllerContext(informers, name => InMemoryApi.Client(name, rights), new MetricRegistry(),
            time ?? TimeProvider.System, NullLoggerFactory.Instance)
        { Policy = options.Process.Policy };
        var controllers = ControllerTable.For(options).Where(e => options.Process.IsEnabled(e.Name))
            .Select(e => e with { Create = c => e.Create(c) is { } made ? new Paused(_controllers[e.Name] = made, _resumed.Task) : null });
        _running = _context.RunAsync(controllers, _stop.Token);
    }

    public InMemoryApi Api { get; } = new();

    public KubeClient Client { get; }

    /// <summary>Pods of images that contain this word do not become ready.</summary>
    public string Broken { get; set; } = "broken";

    public IReadOnlyList<JsonObject> Pods => Api.All("pods");

    public void Resume() => _resumed.SetResult();

    /// <summary>Waits for a line in the metrics, which are recorded only after the writes that they count.</summary>
    public async Task UntilMetricAsync(string line)
    {
        for (var i = 0; i < 6000 && !Lines().Contains(line); i++) await Task.Delay(10);
        Assert.Contains(line, Lines());

        string[] Lines() => _context.Metrics.Render().Split('\n');
    }

    /// <summary>Waits until the metrics have this series, with any value.</summary>
    public async Task UntilSeriesAsync(string series)
    {
        for (var i = 0; i < 6000 && !_context.Metrics.Render().Contains(series, StringComparison.Ordinal); i++) await Task.Delay(10);
        Assert.Contains(series, _context.Metrics.Render(), StringComparison.Ordinal);
    }

    /// <summary>Waits until no worker of the controller has a key. A later object does not show that, because another worker can have
    /// reconciled it.</summary>
    public async Task UntilIdleAsync(string name)
    {
        var controller = (KeyedController)_controllers[name];
        for (var i = 0; i < 6000; i++)
        {
            if (controller.IsIdle) return;
            await Task.Delay(10);
        }

        Assert.Fail($"{name} does not become idle");
    }

    /// <summary>Holds back the events of a resource. The first lists are awaited, because they would bypass the lag.</summary>
    public async Task LagAsync(string plural)
    {
        await _context.Informers.WaitForSyncAsync(_stop.Token);
        Api.Lagging = plural;
    }

    /// <summary>Waits until the handlers of all controllers were called for such an object.</summary>
    public Task UntilCachedAsync<T>(Func<T, bool> matches)
        where T : class, IKubeObject
    {
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _context.Watch<T>().AddHandler(Check, (_, now) => Check(now));
        return seen.Task.WaitAsync(TimeSpan.FromMinutes(5));

        void Check(T o)
        {
            if (matches(o)) seen.TrySetResult();
        }
    }

    public Task PatchAsync<T>(T o, string patch, string? subresource = null)
        where T : class, IKubeObject =>
        Client.Resource<T>().PatchAsync(o.Namespace, o.Name, PatchKind.Merge, JsonNode.Parse(patch)!.AsObject(), subresource, default);

    public Task DeleteAsync<T>(T o)
        where T : class, IKubeObject => Client.Resource<T>().DeleteAsync(o.Namespace, o.Name, null, default);

    public IReadOnlyList<T> All<T>()
        where T : class, IKubeObject => [.. Api.All(Client.Resource<T>().Type.Plural).Select(o => ApiJson.FromDocument<T>(o))];

    public Task<T> CreateAsync<T>(T o)
        where T : class, IKubeObject => Client.Resource<T>().CreateAsync(o, CancellationToken.None);

    public async Task<Namespace> CreateNamespaceAsync(string name) =>
        await CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = name } });

    /// <summary>As in Kubernetes, the garbage collector orphans, or waits for, only the dependents that it has seen. It has seen all
    /// objects of a resource when it has collected a newer one.</summary>
    public async Task UntilCollectorHasSeenAsync<T>(Func<ObjectMeta, T> create)
        where T : class, IKubeObject
    {
        var absent = new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "absent", Uid = "absent" };
        var marker = await CreateAsync(create(new ObjectMeta { Namespace = "marker", Name = "marker", OwnerReferences = [absent] }));
        await Api.UntilAsync(() => Api.All(Client.Resource<T>().Type.Plural).All(o => (string?)o["metadata"]!["uid"] != marker.Uid),
            "the collection of the marker");
    }

    public Task UntilCollectorHasSeenPodsAsync() =>
        UntilCollectorHasSeenAsync(m => new Pod { Metadata = m, Spec = new PodSpec { Containers = [new Container { Name = "c" }] } });

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _context.DisposeAsync();
        _stop.Dispose();
    }

    private void StartPod(ResourceType kind, JsonObject pod)
    {
        if (kind.Kind != "Pod" || pod["status"] is not null) return;
        var image = pod["spec"]?["containers"]?[0]?["image"]?.GetValue<string>() ?? "";
        pod["spec"]!["nodeName"] ??= "node-1";
        pod["status"] = new JsonObject
        {
            ["phase"] = "Running",
            ["podIP"] = $"10.244.1.{++_addresses}",
            ["conditions"] =
                new JsonArray(
                    new JsonObject
                    {
                        ["type"] = "Ready",
                        ["status"] = image.Contains(Broken, StringComparison.Ordinal) ? "False" : "True",
                        ["lastTransitionTime"] = new Time(DateTimeOffset.UtcNow.AddMinutes(-1)).ToString(),
                    }),
        };
    }

    private sealed class Paused(IController controller, Task resumed) : IController
    {
        public async Task RunAsync(CancellationToken cancellationToken)
        {
            await resumed.WaitAsync(cancellationToken);
            await controller.RunAsync(cancellationToken);
        }
    }
}
