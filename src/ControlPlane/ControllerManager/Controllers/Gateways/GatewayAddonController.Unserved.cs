using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Machinery.Controllers.Gateways.GatewayDemand;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;

// The objects that the add-on does not serve: their statuses, and hints.
public sealed partial class GatewayAddonController
{
    private const string StatusesKey = "statuses";

    private readonly StaleStatuses _stale;
    private readonly ILister<Ingress> _ingresses;
    private readonly ILister<IngressClass> _ingressClasses;
    private volatile HashSet<string>? _served;
    private HashSet<(string Uid, string Class)> _hinted = [];

    private static bool IsScaledAway(DaemonSet set) => set.Status is { ObservedGeneration: > 0, DesiredNumberScheduled: 0 };

    private void NoteServed(GatewayDemand demand, bool isWanted)
    {
        var runs = _sets.Get(AddonNamespace, AddonName) is { } set ? !IsScaledAway(set) : isWanted;
        var sets = demand.Gateways.SelectMany(demand.SetsOf);
        IKubeObject[] objects = runs ? [.. demand.Ingresses, .. demand.Classes, .. demand.Gateways, .. sets] : [];
        var (before, now) = (_served, objects.Select(o => o.Uid).ToHashSet(StringComparer.Ordinal));
        _served = now;
        if (before?.IsSubsetOf(now) != true) Queue.Add(StatusesKey);
    }

    /// <summary>A terminating pod may have written the statuses again.</summary>
    private void PodDeleted(Pod pod)
    {
        if (pod is { Namespace: AddonNamespace, ControllerRef.Name: AddonName }) Queue.Add(StatusesKey);
    }

    private async Task ClearStatusesAsync(CancellationToken cancellationToken)
    {
        if (_served is { } served) await ForEachAsync(await _stale.FindAsync(served, cancellationToken), clear => clear());
    }

    private void HintAtMissingClasses()
    {
        HashSet<(string, string)> hinted = [];
        foreach (var ingress in _ingresses.List().Where(i => i.Status?.LoadBalancer?.Ingress is null or []))
        {
            if (ClassOf(ingress) is not { } name || _ingressClasses.Get(name) is not null) continue;
            hinted.Add((ingress.Uid, name));
            if (_hinted.Contains((ingress.Uid, name))) continue;
            var others = string.Join(", ", _ingressClasses.List().Select(c => c.Name).Order(StringComparer.Ordinal));
            Events.Event(ingress, "Warning", "IngressClassNotFound", $"IngressClass \"{name}\" does not exist. Install its controller"
                + (others.Length == 0 ? "" : $", or set ingressClassName to one of: {others}"));
        }

        _hinted = hinted;
    }
}
