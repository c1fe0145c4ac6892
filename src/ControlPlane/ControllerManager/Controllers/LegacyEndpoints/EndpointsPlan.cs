using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.LegacyEndpoints;

/// <summary>Computes the Endpoints object of a Service. Ports with the same pods are in the same subset.</summary>
public static class EndpointsPlan
{
    private const int MaxAddresses = 1000;
    private const string OverCapacity = "endpoints.kubernetes.io/over-capacity";
    private const string ManagedByLabel = "endpoints.kubernetes.io/managed-by";
    private const string ManagedBy = "endpoint-controller";

    /// <summary>Whether the controller wrote the object, rather than a user.</summary>
    public static bool IsGenerated(Endpoints endpoints) => endpoints.Labels.GetValueOrDefault(ManagedByLabel) == ManagedBy;

    /// <summary>The object to write, or null if the existing one is up to date.</summary>
    public static Endpoints? For(Service service, IReadOnlyCollection<Pod> pods, Endpoints? existing)
    {
        var (subsets, truncated) = Truncate(Subsets(service, pods));
        var labels = new Dictionary<string, string>(service.Labels, StringComparer.Ordinal) { [ManagedByLabel] = ManagedBy };
        labels.Remove(ServicePods.HeadlessLabel);
        if (ServicePods.IsHeadless(service)) labels[ServicePods.HeadlessLabel] = "";
        var annotations = new Dictionary<string, string>(existing?.Annotations ?? new Dictionary<string, string>(), StringComparer.Ordinal);
        if (truncated) annotations[OverCapacity] = "truncated";
        else annotations.Remove(OverCapacity);
        var wanted = (existing ?? new Endpoints { ApiVersion = "v1", Kind = "Endpoints" }) with
        {
            Metadata = (existing?.Metadata
                ?? new ObjectMeta { Namespace = service.Namespace, Name = service.Name }) with
            {
                Labels = labels,
                Annotations = annotations.Count == 0 ? null : annotations,
            },
            Subsets = subsets,
        };
        return existing is not null && Text(existing) == Text(wanted) ? null : TriggerTimes.AddTo(wanted, service, pods, existing);
    }

    private static IReadOnlyList<EndpointSubset> Subsets(Service service, IEnumerable<Pod> pods)
    {
        List<EndpointSubset> subsets = [];
        foreach (var pod in pods.Where(p => ServicePods.Address(p, service) is not null)
            .Where(p => !p.IsBeingDeleted || service.Spec?.PublishNotReadyAddresses == true))
        {
            IReadOnlyList<EndpointPort> ports = [.. ServicePods.TargetPorts(pod, service).Select(target => new EndpointPort
            {
                Name = target.Port.Name,
                Port = target.Number,
                Protocol = target.Port.Protocol ?? "TCP",
                AppProtocol = target.Port.AppProtocol,
            })];
            if (ports.Count == 0 && (service.Spec?.Ports ?? []).Count > 0) continue;
            var isReady = pod.IsReady || service.Spec?.PublishNotReadyAddresses == true;
            subsets.Add(isReady
                ? new EndpointSubset { Addresses = [Address(pod, service)], Ports = ports }
                : new EndpointSubset { NotReadyAddresses = [Address(pod, service)], Ports = ports });
        }
        return EndpointSubsets.Repack(subsets);
    }

    private static EndpointAddress Address(Pod pod, Service service) => new()
    {
        Ip = ServicePods.Address(pod, service)!,
        Hostname = ServicePods.Hostname(pod, service),
        NodeName = pod.Spec?.NodeName is { Length: > 0 } node ? node : null,
        TargetRef = ServicePods.Reference(pod),
    };

    /// <summary>An Endpoints object has at most 1000 addresses. Ready ones take precedence, and each subset keeps its share.</summary>
    private static (IReadOnlyList<EndpointSubset> Subsets, bool Truncated) Truncate(IReadOnlyList<EndpointSubset> subsets)
    {
        var ready = subsets.Sum(s => s.Addresses?.Count ?? 0);
        var notReady = subsets.Sum(s => s.NotReadyAddresses?.Count ?? 0);
        if (ready + notReady <= MaxAddresses) return (subsets, false);
        var cutsReady = ready > MaxAddresses;
        var room = cutsReady ? MaxAddresses : MaxAddresses - ready;
        var share = (double)room / (cutsReady ? ready : notReady);
        var all = subsets.Select(s => cutsReady
            ? s with { Addresses = Take(s.Addresses), NotReadyAddresses = null }
            : s with { NotReadyAddresses = Take(s.NotReadyAddresses) });
        return ([.. all.Where(s => s.Addresses is not null || s.NotReadyAddresses is not null)], true);

        IReadOnlyList<EndpointAddress>? Take(IReadOnlyList<EndpointAddress>? addresses)
        {
            var count = Math.Min(room, (int)Math.Ceiling(share * (addresses?.Count ?? 0)));
            room -= count;
            return count == 0 ? null : [.. addresses!.Take(count)];
        }
    }

    private static string Text(Endpoints endpoints)
    {
        var bare = new Endpoints
        {
            Metadata = new ObjectMeta
            {
                Labels = new SortedDictionary<string, string>(endpoints.Labels.ToDictionary(), StringComparer.Ordinal).ToDictionary(),
                Annotations =
                    new SortedDictionary<string, string>(endpoints.Annotations.ToDictionary(), StringComparer.Ordinal).ToDictionary(),
            },
            Subsets = endpoints.Subsets ?? [],
        };
        return System.Text.Encoding.UTF8.GetString(ApiJson.Serialize(bare));
    }
}
