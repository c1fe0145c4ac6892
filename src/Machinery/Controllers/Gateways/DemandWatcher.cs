using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>Watches what a <see cref="GatewayDemand"/> is computed from.</summary>
public sealed class DemandWatcher
{
    private readonly SharedInformer<IngressClass> _ingressClasses;
    private readonly SharedInformer<Ingress> _ingresses;
    private readonly SharedInformer<Namespace> _namespaces;
    private readonly CustomInformer<GatewayClass> _classes;
    private readonly CustomInformer<GatewayObject> _gateways;
    private readonly CustomInformer<ReferenceGrant> _grants;
    private readonly CustomInformer<ListenerSet> _sets;
    private readonly CustomInformer<BackendTlsPolicy> _policies;
    private readonly TimeProvider _time;
    private readonly Action _changed;

    /// <param name="informers">The caller runs them.</param>
    /// <param name="changed">Called after each change. It must not block.</param>
    public DemandWatcher(KubeClient client, InformerFactory informers, Action changed, TimeProvider time, ILogger log)
    {
        (_time, _changed) = (time, changed);
        _ingressClasses = informers.For<IngressClass>(startsCurrent: true);
        _ingresses = informers.For<Ingress>(startsCurrent: true);
        _namespaces = informers.For<Namespace>();
        _namespaces.AddHandler(_ => changed(), (_, _) => changed(), _ => changed());
        _ingressClasses.AddHandler(_ => changed(), (_, _) => changed(), _ => changed());
        _ingresses.AddHandler(_ => changed(), (_, _) => changed(), _ => changed());
        _classes = new(client, GatewayApi.Classes, changed, time, log);
        _gateways = new(client, GatewayApi.Gateways, changed, time, log);
        _grants = new(client, GatewayApi.Grants, changed, time, log);
        _sets = new(client, GatewayApi.ListenerSets, changed, time, log);
        _policies = new(client, GatewayApi.BackendTlsPolicies, changed, time, log);
    }

    /// <summary>Null while a list is missing.</summary>
    public GatewayDemand? Read()
    {
        var hasBuiltIn = _ingressClasses.HasSynced && _ingresses.HasSynced && _namespaces.HasSynced;
        var hasCustom = _classes.HasSynced && _gateways.HasSynced && _grants.HasSynced && _sets.HasSynced && _policies.HasSynced;
        if (!hasBuiltIn || !hasCustom) return null;

        return new(_ingressClasses.Lister.List(), _ingresses.Lister.List(), _classes.Objects, _gateways.Objects, _grants.Objects)
        {
            ListenerSets = [.. _sets.Objects],
            TlsPolicies = [.. _policies.Objects],
            FindNamespace = name => _namespaces.Lister.Get(name),
        };
    }

    public Task RunAsync(CancellationToken cancellationToken) => new LoopGroup(_time)
        .Add("gateway classes", _classes.RunAsync)
        .Add("gateways", _gateways.RunAsync)
        .Add("reference grants", _grants.RunAsync)
        .Add("listener sets", _sets.RunAsync)
        .Add("backend TLS policies", _policies.RunAsync)
        .AddTask("first lists", ReportSyncAsync)
        .RunAsync(cancellationToken);

    private async Task ReportSyncAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_ingressClasses.WaitForSyncAsync(cancellationToken), _ingresses.WaitForSyncAsync(cancellationToken),
            _namespaces.WaitForSyncAsync(cancellationToken));
        _changed();
    }
}
