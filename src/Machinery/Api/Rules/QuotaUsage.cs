using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>How much of a quota one object uses, by the resource names of quotas.</summary>
public static class QuotaUsage
{
    private const string CountPrefix = "count/";

    /// <summary>The most devices that one claim can be allocated.</summary>
    private const int AllDevices = 32;

    private static readonly Quantity One = new("1");
    private static readonly string[] CountedByName = ["configmaps", "persistentvolumeclaims", "replicationcontrollers", "resourcequotas",
        "secrets", "services"];

    /// <summary>Whether an object counts toward the usage in a quota's status. Mirror pods do not, because any node can create them in
    /// any namespace. They count only when another mirror pod is admitted.</summary>
    public static bool IsCharged(IKubeObject? obj) => obj is not Pod pod || !pod.Annotations.ContainsKey(MirrorPod.Annotation);

    /// <summary>When a pod that is being deleted should have ended; null for other pods. The pods of a lost node must not keep their
    /// replacements from being created.</summary>
    public static DateTimeOffset? ChargedUntil(Pod pod) =>
        pod.Metadata is { DeletionTimestamp: { } deletion, DeletionGracePeriodSeconds: { } grace }
            ? deletion.Value.PlusSeconds(grace)
            : null;

    /// <summary>Events are served by both the core group and <c>events.k8s.io</c>.</summary>
    public static bool IsEvent(GroupResource resource) => resource is { Group: "" or "events.k8s.io", Resource: "events" };

    /// <summary>What every object of a resource uses, whatever its content.</summary>
    public static Dictionary<string, Quantity> OfAny(GroupResource resource)
    {
        var usage = new Dictionary<string, Quantity>(StringComparer.Ordinal) { [$"{CountPrefix}{resource}"] = One };
        if (resource.Group.Length == 0 && CountedByName.Contains(resource.Resource)) usage[resource.Resource] = One;
        if (IsEvent(resource)) usage[CountPrefix + "events"] = usage[CountPrefix + "events.events.k8s.io"] = One;
        return usage;
    }

    /// <param name="obj">A pod, a Service or a claim, whose usage depends on its content; others may be null.</param>
    public static Dictionary<string, Quantity> Of(GroupResource resource, IKubeObject? obj, DateTimeOffset now)
    {
        var usage = OfAny(resource);
        switch (obj)
        {
            case Pod pod: AddPod(pod, now, usage); break;
            case Service service: AddService(service, usage); break;
            case PersistentVolumeClaim claim: AddClaim(claim, usage); break;
            case ResourceClaim claim: AddDevices(claim, usage); break;
        }

        return usage;
    }

    /// <summary>The resource whose objects a constraint counts one by one; null for other constraints.</summary>
    public static string? Counted(string constraint) =>
        constraint.StartsWith(CountPrefix, StringComparison.Ordinal) ? constraint[CountPrefix.Length..]
            : CountedByName.Contains(constraint) ? constraint : null;

    /// <summary>By how much the second usage exceeds the first.</summary>
    public static Dictionary<string, Quantity> Increase(Dictionary<string, Quantity> before, Dictionary<string, Quantity> after) => after
        .Select(a => KeyValuePair.Create(a.Key, a.Value - before.GetValueOrDefault(a.Key, Quantity.Zero)))
        .Where(a => a.Value.Sign > 0).ToDictionary(StringComparer.Ordinal);

    /// <summary>The constraints of a quota that containers of the pod leave unspecified, with the names of the containers: <c>limits.cpu
    /// for: a,b</c>. A quota on compute resources requires every container to specify them, unless the pod as a whole does.</summary>
    public static IEnumerable<string> Unspecified(Pod pod, IEnumerable<string> constraints)
    {
        if (pod.Spec is not { } spec || spec.Resources is { Requests.Count: > 0 } or { Limits.Count: > 0 }) yield break;
        var containers = (spec.InitContainers ?? [])
            .Concat(spec.Containers)
            .Select(c => (c.Name, Requests: PodResources.RequestsOf(c), Limits: PodResources.LimitsOf(c)))
            .ToList();
        foreach (var constraint in constraints.Order(StringComparer.Ordinal))
        {
            if (Compute(constraint) is not { } compute) continue;
            var without = containers.Where(c => !(compute.IsLimit ? c.Limits : c.Requests).ContainsKey(compute.Resource))
                .Select(c => c.Name)
                .ToList();
            if (without.Count > 0) yield return $"{constraint} for: {string.Join(",", without)}";
        }
    }

    // cpu and memory are short for requests of them.
    internal static (string Resource, bool IsLimit)? Compute(string constraint) => constraint switch
    {
        "cpu" or "memory" => (constraint, false),
        "requests.cpu" or "requests.memory" => (constraint["requests.".Length..], false),
        "limits.cpu" or "limits.memory" => (constraint["limits.".Length..], true),
        _ => null,
    };

    private static void AddPod(Pod pod, DateTimeOffset now, Dictionary<string, Quantity> usage)
    {
        // A pod that has ended uses no more than its record.
        if (pod.IsTerminal || now > ChargedUntil(pod) || pod.Spec is null) return;
        usage["pods"] = One;
        pod = ResizePeaks.CapStatus(pod);
        foreach (var (resource, quantity) in PodResources.Requests(pod))
        {
            usage[$"requests.{resource}"] = quantity;
            if (resource is "cpu" or "memory" or "ephemeral-storage" || resource.StartsWith("hugepages-", StringComparison.Ordinal))
                usage[resource] = quantity;
        }

        // A container without a limit must not hide the limits of the others.
        foreach (var (resource, quantity) in PodResources.SumOfLimits(pod)) usage[$"limits.{resource}"] = quantity;
        ResizeCharge.Apply(pod, usage);
    }

    private static void AddService(Service service, Dictionary<string, Quantity> usage)
    {
        if (service.Spec is not { } spec) return;
        if (spec.Type == "LoadBalancer") usage["services.loadbalancers"] = One;

        // New node ports are not allocated yet, so the request counts. A load balancer that is not given any can still ask for some.
        var ports = spec.Ports ?? [];
        var count = ServiceTypes.NeedsNodePorts(spec) ? ports.Count : spec.Type == "LoadBalancer" ? ports.Count(p => p.NodePort > 0) : 0;
        if (count > 0) usage["services.nodeports"] = Quantity.FromValue(count);
    }

    /// <summary>A request with alternatives counts the largest of each class.</summary>
    private static void AddDevices(ResourceClaim claim, Dictionary<string, Quantity> usage)
    {
        foreach (var request in claim.Spec?.Devices?.Requests ?? [])
        {
            IEnumerable<IDeviceDemand> demands = request.Exactly is { } exact ? [exact] : request.FirstAvailable ?? [];
            foreach (var ofClass in demands.GroupBy(d => $"{d.DeviceClassName}.deviceclass.resource.k8s.io/devices"))
            {
                var count = Quantity.FromValue(ofClass.Max(d => d.AllocationMode == "All" ? AllDevices : d.Count ?? 1));
                usage[ofClass.Key] = usage.GetValueOrDefault(ofClass.Key, Quantity.Zero) + count;
            }
        }
    }

    private static void AddClaim(PersistentVolumeClaim claim, Dictionary<string, Quantity> usage)
    {
        if (!PodResources.Valid(claim.Spec?.Resources?.Requests).TryGetValue("storage", out var storage)) return;
        // A user can lower the request while the volume is being expanded.
        if (PodResources.Valid(claim.Status?.AllocatedResources).TryGetValue("storage", out var allocated) && allocated > storage)
            storage = allocated;
        usage["requests.storage"] = storage;
        if (claim.StorageClass is not { Length: > 0 } storageClass) return;
        usage[$"{storageClass}.storageclass.storage.k8s.io/requests.storage"] = storage;
        usage[$"{storageClass}.storageclass.storage.k8s.io/persistentvolumeclaims"] = One;
    }
}
