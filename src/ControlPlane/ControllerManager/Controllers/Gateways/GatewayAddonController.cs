using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Machinery.Controllers.Gateways.GatewayDemand;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;

/// <summary>Runs the add-on <c>mk-gateway</c> while an Ingress or a GatewayClass asks for it: it creates a DaemonSet and a Service from
/// the PodTemplate of that name, and lets the add-on read the Secrets that it needs. In a cluster without the template, it writes nothing.
/// Unlike the other controllers, it has no counterpart in Kubernetes, and its permissions are in the add-on's manifest.</summary>
public sealed class GatewayAddonController : KeyedController
{
    /// <summary>The key of the DaemonSet and the Service. All other keys are those of Roles.</summary>
    private const string AddonKey = "add-on";

    private readonly DemandWatcher _demand;
    private readonly ILister<PodTemplate> _templates;
    private readonly ILister<DaemonSet> _sets;
    private readonly ILister<Service> _services;
    private readonly ILister<Role> _roles;
    private readonly ILister<RoleBinding> _bindings;
    private volatile ILookup<string, string>? _secretsByNamespace;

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
    }

    protected override Task RunInBackgroundAsync(CancellationToken cancellationToken) => _demand.RunAsync(cancellationToken);

    protected override Task ReconcileAsync(string key, CancellationToken cancellationToken) =>
        key == AddonKey ? ReconcileAddonAsync(cancellationToken) : ReconcileRoleAsync(NamespaceOf(key), cancellationToken);

    private async Task ReconcileAddonAsync(CancellationToken cancellationToken)
    {
        if (_demand.Read() is not { } demand) return;
        var template = demand.IsEmpty ? null : _templates.Get(AddonNamespace, AddonName);
        if (template is { IsBeingDeleted: true }) template = null;
        GrantSecrets(template is null ? [] : demand.Secrets);

        var service = template is null ? null : GatewayAddonPlan.Service(template, demand.Ports);
        if (_services.Get(AddonNamespace, AddonName) is var knownService && (knownService is null || GatewayAddonPlan.IsOurs(knownService)))
        {
            // A Service of the other type is deleted, and then created again. Otherwise it keeps what users have added to it.
            if (knownService is not null && knownService.Spec?.Type != service?.Spec!.Type) service = null;
            await WriteAsync(knownService, service, (known, wanted) => GatewayAddonPlan.UpdatedMetadata(known, wanted) is { } metadata
                ? known with { Metadata = metadata, Spec = known.Spec! with { Ports = wanted.Spec!.Ports } } : null, cancellationToken);
        }

        var set = template is null ? null : GatewayAddonPlan.DaemonSet(template, demand.Ports);
        if (_sets.Get(AddonNamespace, AddonName) is var knownSet && (knownSet is null || GatewayAddonPlan.IsOurs(knownSet)))
        {
            await WriteAsync(knownSet, set, (known, wanted) => GatewayAddonPlan.UpdatedMetadata(known, wanted) is { } metadata
                ? known with { Metadata = metadata, Spec = known.Spec! with { Template = wanted.Spec!.Template } }
                : null, cancellationToken);
        }
    }

    private void GrantSecrets(IReadOnlyList<(string Namespace, string Name)> secrets)
    {
        var (before, now) = (_secretsByNamespace, secrets.ToLookup(s => s.Namespace, s => s.Name));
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
            if (o.Name == AddonName && o.Namespace == AddonNamespace) Queue.Add(AddonKey);
        }
    }
}
