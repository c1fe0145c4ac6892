using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Machinery.Controllers.Gateways.GatewayDemand;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;

/// <summary>Runs the add-on <c>mk-gateway</c> while an Ingress or a GatewayClass asks for it: it creates a DaemonSet and Services from
/// the PodTemplate of that name, and lets the add-on read the Secrets that it needs. Without the template, it removes all that.
/// Unlike the other controllers, it has no counterpart in Kubernetes, and its permissions are in the add-on's manifest.</summary>
public sealed partial class GatewayAddonController : KeyedController
{
    /// <summary>The key of the DaemonSet and the Services. Keys with a namespace are those of Roles.</summary>
    private const string AddonKey = "add-on";

    private readonly DemandWatcher _demand;
    private readonly ILister<PodTemplate> _templates;
    private readonly ILister<DaemonSet> _sets;
    private readonly ILister<Service> _services;
    private readonly ILister<Role> _roles;
    private readonly ILister<RoleBinding> _bindings;
    private volatile ILookup<string, (string Resource, string Name)>? _secretsByNamespace;

    public GatewayAddonController(ControllerContext context)
        : base(context, "gateway-addon-controller", workers: 2)
    {
        const string RoleSelector = "metadata.name=" + GatewayAddonPlan.RoleName;
        _demand = new DemandWatcher(Client, context.Informers, () => Queue.Add(AddonKey), context.Time, Log);
        _templates = Follow(context.Informers.For<PodTemplate>(AddonNamespace, "metadata.name=" + AddonName, startsCurrent: true));
        _sets = Follow(context.Watch<DaemonSet>());
        _services = Follow(context.Watch<Service>());
        var roles = Watch(context.Informers.For<Role>(fieldSelector: RoleSelector, startsCurrent: true));
        var bindings = Watch(context.Informers.For<RoleBinding>(fieldSelector: RoleSelector, startsCurrent: true));
        EnqueueOnChange(roles);
        EnqueueOnChange(bindings);
        (_roles, _bindings) = (roles.Lister, bindings.Lister);
        (_ingresses, _ingressClasses) = (Watch<Ingress>().Lister, Watch<IngressClass>().Lister);
        _stale = new StaleStatuses(Client, context.Time);
        context.Watch<Pod>().AddHandler(deleted: PodDeleted);
    }

    protected override Task RunInBackgroundAsync(CancellationToken cancellationToken) => _demand.RunAsync(cancellationToken);

    protected override Task ReconcileAsync(string key, CancellationToken cancellationToken) => key switch
    {
        AddonKey => ReconcileAddonAsync(cancellationToken),
        StatusesKey => ClearStatusesAsync(cancellationToken),
        _ => ReconcileRoleAsync(NamespaceOf(key), cancellationToken),
    };

    private async Task ReconcileAddonAsync(CancellationToken cancellationToken)
    {
        if (_demand.Read() is not { } demand) return;
        var installed = _templates.Get(AddonNamespace, AddonName) is { IsBeingDeleted: false } found ? found : null;
        var template = demand.IsEmpty ? null : installed;
        GrantSecrets(template is null ? null : demand);
        HintAtMissingClasses();
        NoteServed(demand, isWanted: template is not null);

        // The Services come first, but one that is refused must not hold up the pods.
        Func<Task>[] steps =
            [() => WriteServicesAsync(installed, demand, cancellationToken), () => WriteSetAsync(template, demand, cancellationToken)];
        await ForEachAsync(steps, step => step());
    }

    private Task WriteServicesAsync(PodTemplate? template, GatewayDemand demand, CancellationToken cancellationToken)
    {
        foreach (var gateway in GatewayServicePlan.WithoutAddress(demand, _services))
        {
            Events.Event(gateway, "Warning", "AddressShared",
                $"No load balancer address is free, so the Gateway shares that of Service {AddonNamespace}/{AddonName}");
        }

        var existing = _services.InNamespace(AddonNamespace).ToDictionary(s => s.Name);
        var planned = (template is null ? [] : GatewayServicePlan.For(template, demand, _services)).ToDictionary(s => s.Name);
        return ForEachAsync(planned.Keys.Union(existing.Keys), name =>
        {
            var (current, service) = (existing.GetValueOrDefault(name), planned.GetValueOrDefault(name));
            if (current is not null && !GatewayAddonPlan.IsOurs(current)) return Task.CompletedTask;

            // A Service of the other type is deleted, and then created again. Otherwise it keeps what users have added to it.
            if (current is not null && current.Spec?.Type != service?.Spec!.Type) service = null;
            return WriteAsync(current, service, (known, wanted) => GatewayAddonPlan.UpdatedMetadata(known, wanted) is { } metadata
                ? known with { Metadata = metadata, Spec = Updated(known, wanted.Spec!) } : null, cancellationToken);
        });

        // An earlier request for an address stays only if it has been granted.
        static ServiceSpec Updated(Service known, ServiceSpec wanted)
        {
            var granted = known.Status?.LoadBalancer?.Ingress?.FirstOrDefault(ingress => ingress.Ip == known.Spec!.LoadBalancerIP)?.Ip;
            return known.Spec! with { Ports = wanted.Ports, LoadBalancerIP = wanted.LoadBalancerIP ?? granted };
        }
    }

    private async Task WriteSetAsync(PodTemplate? template, GatewayDemand demand, CancellationToken cancellationToken)
    {
        var set = template is null ? null : GatewayAddonPlan.DaemonSet(template, demand.Ports);
        if (_sets.Get(AddonNamespace, AddonName) is var knownSet && (knownSet is null || GatewayAddonPlan.IsOurs(knownSet)))
        {
            await WriteAsync(knownSet, set, (known, wanted) => GatewayAddonPlan.UpdatedMetadata(known, wanted) is { } metadata
                ? known with { Metadata = metadata, Spec = known.Spec! with { Template = wanted.Spec!.Template } }
                : null, cancellationToken);
        }
    }

    /// <summary>Also grants the ConfigMaps with certificate authorities.</summary>
    private void GrantSecrets(GatewayDemand? demand)
    {
        var secrets = (demand?.Secrets ?? []).Select(secret => (secret.Namespace, Resource: "secrets", secret.Name));
        var maps = (demand?.ConfigMaps ?? []).Select(map => (map.Namespace, Resource: "configmaps", map.Name));
        var before = _secretsByNamespace;
        var now = secrets.Concat(maps).ToLookup(o => o.Namespace, o => (o.Resource, o.Name));
        _secretsByNamespace = now;
        var namespaces = now.Select(n => n.Key).Union(before?.Select(n => n.Key)
            ?? _roles.List().Select(r => r.Namespace).Concat(_bindings.List().Select(b => b.Namespace)));
        foreach (var ns in namespaces.Where(ns => before is null || !before[ns].SequenceEqual(now[ns])))
            Queue.Add($"{ns}/{GatewayAddonPlan.RoleName}");
    }

    private async Task ReconcileRoleAsync(string ns, CancellationToken cancellationToken)
    {
        if (_secretsByNamespace?[ns].ToList() is not { } secrets) return;
        await WriteAsync(_roles.Get(ns, GatewayAddonPlan.RoleName), secrets.Count == 0 ? null : GatewayAddonPlan.Role(ns, secrets),
            (known, wanted) => IsSame(known.Rules, wanted.Rules) ? null : known with { Rules = wanted.Rules }, cancellationToken);
        await WriteAsync(_bindings.Get(ns, GatewayAddonPlan.RoleName), secrets.Count == 0 ? null : GatewayAddonPlan.Binding(ns),
            (known, wanted) => IsSame(known.Subjects, wanted.Subjects) ? null : known with { Subjects = wanted.Subjects },
            cancellationToken);
    }

    private static bool IsSame(IEnumerable<ApiRecord>? known, IEnumerable<ApiRecord>? wanted) =>
        (known ?? []).SelectMany(ApiJson.Serialize).SequenceEqual((wanted ?? []).SelectMany(ApiJson.Serialize));

    /// <summary>Creates, updates or deletes an object.</summary>
    /// <param name="update">Returns the updated object, or null if it is as wanted.</param>
    private async Task WriteAsync<T>(T? known, T? wanted, Func<T, T, T?> update, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        if (known is { IsBeingDeleted: true }) return;
        var client = Client.Resource<T>();
        try
        {
            if (known is null && wanted is not null) await client.CreateAsync(wanted, cancellationToken);
            else if (known is not null && wanted is null)
                await client.DeleteAsync(known.Namespace, known.Name, new() { Preconditions = new() { Uid = known.Uid } },
                    cancellationToken);
            else if (known is not null && update(known, wanted!) is { } updated) await client.UpdateAsync(updated, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists || e.IsNotFound)
        {
            // The cache lags. Its next event enqueues the key again.
        }
    }

    private ILister<T> Follow<T>(SharedInformer<T> informer)
        where T : class, IKubeObject
    {
        Watch(informer).AddHandler(Enqueue, (_, now) => Enqueue(now), Enqueue);
        informer.AddRelistHandler(() => Queue.Add(AddonKey));
        return informer.Lister;

        void Enqueue(T o)
        {
            if (o.Name.StartsWith(AddonName, StringComparison.Ordinal) && o.Namespace == AddonNamespace) Queue.Add(AddonKey);
        }
    }
}
