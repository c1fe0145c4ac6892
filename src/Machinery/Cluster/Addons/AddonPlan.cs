using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>The objects of <c>kube-system</c>, and the classes, that could have taken an add-on's place.</summary>
internal sealed record AddonRivals(IReadOnlyList<Deployment> Deployments, IReadOnlyList<DaemonSet> DaemonSets,
    IReadOnlyList<Service> Services, IReadOnlyList<StorageClass> Classes);

/// <summary>What to do with the objects of one add-on. Pure.</summary>
/// <param name="IsOurs">Whether our program serves, so that its pods are waited for.</param>
/// <param name="Notice">What the user is told.</param>
internal sealed record AddonPlan(IReadOnlyList<AddonObject> Apply, IReadOnlyList<AddonObject> Delete, bool IsOurs, string? Notice)
{
    private const string DefaultClass = "storageclass.kubernetes.io/is-default-class";

    public static AddonPlan Of(IReadOnlyList<AddonObject> objects, AddonRivals rivals, bool isDisabled)
    {
        if (objects.Select(o => ReplacementOf(o, objects, rivals)).OfType<Replacement>().FirstOrDefault() is { } replacement)
        {
            // The replacement may rely on our other objects. Our pods serve until its own are ready.
            var own = objects.Where(o => o.IsWorkload && o.IsOurs).ToList();
            var notice = isDisabled ? null : $"left alone, because your {replacement.Name} has taken its place";
            return isDisabled || replacement.EndsOurPods ? new([], own, false, notice) : new(own, [], false, notice);
        }

        // The controller manager needs its roles to remove what it has created for the add-on.
        var roles = objects.Where(o => o.Name.StartsWith("system:controller:", StringComparison.Ordinal)).ToList();
        return isDisabled ? new(roles, [.. objects.Except(roles).Where(o => o.IsOurs).Reverse()], false, null) : Install(objects, rivals);
    }

    /// <summary>A storage class that exists is kept: it cannot be changed, and users may have replaced it.</summary>
    private static AddonPlan Install(IReadOnlyList<AddonObject> objects, AddonRivals rivals)
    {
        var classes = objects.Where(o => o.Kind == "StorageClass").ToList();
        var applied = objects.Except(classes.Where(o => o.Live is not null));
        var other = rivals.Classes.FirstOrDefault(c =>
            c.Annotations.GetValueOrDefault(DefaultClass) == "true" && !classes.Exists(o => o.Name == c.Name && o.IsOurs));
        return classes.Count == 0 || other is null ? new([.. applied], [], true, null)
            : new([.. applied.Select(NotAsDefault)], [], true, $"your default StorageClass {other.Name} is left alone");
    }

    private static AddonObject NotAsDefault(AddonObject item)
    {
        var manifest = item.Manifest.DeepClone().AsObject();
        (manifest["metadata"]!["annotations"] as JsonObject)?.Remove(DefaultClass);
        return item with { Manifest = manifest };
    }

    private static Replacement? ReplacementOf(AddonObject item, IReadOnlyList<AddonObject> objects, AddonRivals rivals) => item switch
    {
        { IsWorkload: true, IsUsers: true } => new($"{item.Kind} {item.Name}"),
        { Kind: "APIService", Live: { } live } when BackendOf(live) != BackendOf(item.Manifest) => new($"APIService {item.Name}"),
        { Kind: "Service" } => BehindService(item, objects.First(o => o.IsWorkload), rivals),
        _ => null,
    };

    private static string? BackendOf(JsonObject api) =>
        ApiJson.FromDocument<APIService>(api).Spec?.Service is { } service ? $"{service.Namespace}/{service.Name}" : null;

    private static Replacement? BehindService(AddonObject service, AddonObject workload, AddonRivals rivals)
    {
        var address = ApiJson.FromDocument<Service>(service.Manifest).Spec!.ClusterIP;
        if (address is not null && rivals.Services.FirstOrDefault(s => s.Spec?.ClusterIP == address && s.Name != service.Name) is { } other)
            return new($"Service {other.Name}");
        var selector = ApiJson.FromDocument<Service>(service.Live ?? service.Manifest).Spec?.Selector;
        var deployments = rivals.Deployments.Where(d => d.Spec?.Replicas != 0 && Selects(d.Spec?.Template))
            .Select(d => new Replacement($"Deployment {d.Name}", d.Status?.ReadyReplicas > 0 || AvoidsPods(d.Spec!.Template)));
        var sets = rivals.DaemonSets.Where(d => Selects(d.Spec?.Template))
            .Select(d => new Replacement($"DaemonSet {d.Name}", d.Status?.NumberReady > 0 || AvoidsPods(d.Spec!.Template)));
        return deployments.Concat(sets).FirstOrDefault(r => r.Name != $"{workload.Kind} {workload.Name}")
            ?? (service.IsUsers && !Selects(workload.PodOf(workload.Manifest)) ? new($"Service {service.Name}") : null);

        bool Selects(PodTemplateSpec? pod) =>
            selector is { Count: > 0 } && selector.All(label => pod?.Metadata?.Labels?.GetValueOrDefault(label.Key) == label.Value);
    }

    /// <summary>CoreDNS's manifest keeps its pods from nodes that have one with our label, so they may not start while ours run.</summary>
    private static bool AvoidsPods(PodTemplateSpec? pod) =>
        pod?.Spec?.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution is [_, ..];

    private sealed record Replacement(string Name, bool EndsOurPods = true);
}
