using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Agent.LoadBalancers;

/// <summary>Looks after Services of type LoadBalancer where no cloud controller manager may be running: it takes back the nodes'
/// addresses once the cluster has stopped giving them, and tells a Service without an address how to get one.</summary>
internal sealed class UnservedServices
{
    private const string Hint = "This cluster gives load balancers no addresses. Run `mk init --load-balancer-pool nodes` for those of "
        + "the nodes, or `mk init --load-balancer-pool RANGE` for one address each. With a load balancer of your own, use "
        + "`--disable load-balancer`";

    /// <summary>Events expire after an hour.</summary>
    private static readonly TimeSpan HintPeriod = TimeSpan.FromMinutes(30);

    private readonly KubeClient _client;
    private readonly ILogger _log;
    private readonly EventRecorder _events;
    private readonly WorkQueue<string> _queue;
    private readonly ILister<Service> _services;
    private readonly ILister<ConfigMap> _maps;

    public UnservedServices(KubeClient client, InformerFactory informers, TimeProvider time, ILogger log)
    {
        (_client, _log, _queue, _events) = (client, log, new(time), new(client, "mk-agent", null, time, log));
        var services = informers.For<Service>(fieldSelector: "spec.type=LoadBalancer");
        var maps = informers.For<ConfigMap>(ClusterRecord.Namespace, $"metadata.name={ClusterRecord.Name}");
        (_services, _maps) = (services.Lister, maps.Lister);
        services.AddHandler(s => _queue.Add(s.Key), (_, s) => _queue.Add(s.Key), s => _queue.CancelDelay(s.Key));
        maps.AddHandler(_ => EnqueueAll(), (_, _) => EnqueueAll());
    }

    public static bool UsesNodeAddresses(ClusterSettings settings) => settings.LoadBalancersOnNodes && !IsDisabled(settings);

    public Task RunAsync(CancellationToken cancellationToken) => new LoopGroup()
        .Add("events", _events.RunAsync)
        .Add("services", stop => ReconcileLoop.RunAsync(_queue, 1, ReconcileAsync, _log, stop))
        .RunAsync(cancellationToken);

    internal static bool NeedsHint(Service service, ClusterSettings settings) =>
        settings is { LoadBalancersOnNodes: false, LoadBalancerPool: [] } && !IsDisabled(settings)
        && string.IsNullOrEmpty(service.Spec?.LoadBalancerClass) && service.Status?.LoadBalancer?.Ingress is null or [];

    private static bool IsDisabled(ClusterSettings settings) => settings.Disabled?.Contains(OptionalParts.LoadBalancer) == true;

    private void EnqueueAll()
    {
        foreach (var service in _services.List()) _queue.Add(service.Key);
    }

    private async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_services.Get(key) is not { } service || _maps.Get(ClusterRecord.Namespace, ClusterRecord.Name) is not { } map) return;
        var settings = ClusterRecord.Of(map).Settings;
        if (NodeLoadBalancers.HasNodeAddresses(service) && !UsesNodeAddresses(settings))
        {
            var others = service.Status!.Conditions!.Where(c => c.Type != NodeLoadBalancers.ConditionType);
            var status = service.Status with { LoadBalancer = new(), Conditions = [.. others] };
            await _client.Resource<Service>().WriteStatusAsync(service with { Status = status }, cancellationToken);
        }
        else if (NeedsHint(service, settings))
        {
            _events.Event(service, "Warning", "NoLoadBalancerAddresses", Hint);
            _queue.AddAfter(key, HintPeriod);
        }
    }
}
