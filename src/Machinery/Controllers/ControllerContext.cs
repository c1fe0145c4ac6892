using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Policies;
using MiniKube.Machinery.Controllers.Protections;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Machinery.Controllers;

/// <summary>What the controllers of a process are created from. Informers are shared, so that two controllers that watch pods cost one
/// watch. Each controller has its own client, so that audit, managed fields and rate limits tell them apart.</summary>
/// <param name="connect">Creates the client of the controller with this name.</param>
public sealed class ControllerContext(InformerFactory informers, Func<string, KubeClient> connect, MetricRegistry metrics,
    TimeProvider time, ILoggerFactory logs)
    : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, KubeClient> _clients = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, EventRecorder> _recorders = new(StringComparer.Ordinal);

    /// <summary>For informers with selectors of their own; others come from <see cref="Watch{T}"/>.</summary>
    public InformerFactory Informers => informers;

    public MetricRegistry Metrics => metrics;

    public TimeProvider Time => time;

    public ILoggerFactory Logs => logs;

    public FeatureSet Features { get; init; } = FeatureSet.Default;

    public IControllerPolicy Policy { get; init; } = new ProtectivePolicy();

    /// <summary>The informer of a kind in all namespaces, indexed by owner. Its first list is current, because a new leader must see
    /// what the previous one wrote. Otherwise it could, for example, give the same CIDR to a second node.</summary>
    public SharedInformer<T> Watch<T>()
        where T : class, IKubeObject
    {
        var informer = informers.For<T>(startsCurrent: true);
        OwnerIndex.AddTo(informer);
        return informer;
    }

    public KubeClient ClientFor(string controller) => _clients.GetOrAdd(controller, connect);

    /// <summary>A client whose rate limit and burst are a multiple of the usual ones.</summary>
    public KubeClient ClientFor(string controller, int rateFactor)
    {
        var usual = ClientFor(controller);
        var options = usual.Options with { Qps = usual.Options.Qps * rateFactor, Burst = usual.Options.Burst * rateFactor };
        return _clients.GetOrAdd($"{controller}*{rateFactor}", _ => usual.Share(options));
    }

    /// <param name="controller">The source that the events name, such as <c>deployment-controller</c>.</param>
    public IEventRecorder EventsFor(string controller) =>
        _recorders.GetOrAdd(controller,
            name => new EventRecorder(ClientFor("events"), name, null, time, logs.CreateLogger<EventRecorder>()));

    /// <summary>Creates the controllers and runs them, with the informers and event recorders they share, until cancelled.
    /// If one of them fails, all are stopped and its exception is thrown.</summary>
    public async Task RunAsync(IEnumerable<ControllerEntry> entries, CancellationToken cancellationToken)
    {
        var controllers = entries.Select(e => (e.Name, Controller: e.Create(this))).Where(c => c.Controller is not null).ToList();
        ControllersLog.Started(logs.CreateLogger<ControllerContext>(), controllers.Count,
            string.Join(", ", controllers.Select(c => c.Name)));
        var loops = new LoopGroup(time).Add("informers", informers.RunAsync);
        foreach (var recorder in _recorders.Values) loops.Add("events", recorder.RunAsync);
        foreach (var (name, controller) in controllers) loops.Add(name, controller!.RunAsync);
        await loops.RunAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients.Values) await client.DisposeAsync();
    }
}
