using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Planning;

/// <summary>Why the node has not granted the resources that a pod now requests.</summary>
/// <param name="Reason"><see cref="PodResize.Deferred"/> or <see cref="PodResize.Infeasible"/>.</param>
/// <param name="Wanted">The pod with the resources that it requests.</param>
public sealed record PendingResize(string Reason, string Message, Pod Wanted);

/// <summary>Resizing in place: what the containers of a pod request can differ from what the node has granted to them. Pure.</summary>
public static class PodResize
{
    /// <summary>The node will grant the resources when other pods have left enough.</summary>
    public const string Deferred = "Deferred";

    /// <summary>The node could not grant the resources even if it were empty.</summary>
    public const string Infeasible = "Infeasible";

    private static readonly string[] Names = ["cpu", "memory"];

    /// <summary>The resources that can be resized and in which the two differ.</summary>
    public static IEnumerable<string> Changes(ResourceRequirements? now, ResourceRequirements? before) =>
        Names.Where(name => !SameAmount(now?.Requests, before?.Requests, name) || !SameAmount(now?.Limits, before?.Limits, name));

    /// <summary>Only the resources that can be resized.</summary>
    public static ResourceRequirements Resizable(ResourceRequirements resources)
    {
        static Dictionary<string, Quantity>? Of(IReadOnlyDictionary<string, Quantity>? all) =>
            all?.Where(r => Names.Contains(r.Key)).ToDictionary(StringComparer.Ordinal);
        return new ResourceRequirements { Requests = Of(resources.Requests), Limits = Of(resources.Limits) };
    }

    /// <summary>Formats a container's CPU and memory requests and limits, including inherited ones, for use as a key.</summary>
    public static string Text(Pod pod, Container container)
    {
        var resources = InheritedLimits.Effective(pod, container);
        return string.Join(',',
            Names.Select(name => $"{resources.Requests?.GetValueOrDefault(name)}-{resources.Limits?.GetValueOrDefault(name)}"));
    }

    public static bool IsResized(Pod now, Pod before) =>
        Changes(now.Spec?.Resources, before.Spec?.Resources).Any()
        || now.Spec.AllContainers().Any(c => before.Spec.FindContainer(c.Name) is { } old && Changes(c.Resources, old.Resources).Any());

    /// <summary>The pod with the resources of an earlier version of it.</summary>
    public static Pod WithResourcesOf(this Pod pod, Pod granted) => Merge(pod, granted, (_, old) => old);

    /// <summary>The pod with each request and limit raised to that of an earlier version of it.</summary>
    public static Pod WithAtLeast(this Pod pod, Pod earlier) => Merge(pod, earlier, (now, old) =>
        now is null ? null : now with { Requests = Larger(now.Requests, old?.Requests), Limits = Larger(now.Limits, old?.Limits) });

    private static Dictionary<string, Quantity>? Larger(IReadOnlyDictionary<string, Quantity>? now,
        IReadOnlyDictionary<string, Quantity>? old) =>
        now?.ToDictionary(r => r.Key, r => old is not null && old.TryGetValue(r.Key, out var amount) && r.Value < amount ? amount : r.Value,
            StringComparer.Ordinal);

    private static Pod Merge(Pod pod, Pod earlier, Func<ResourceRequirements?, ResourceRequirements?, ResourceRequirements?> merge)
    {
        Container Keep(Container c) =>
            earlier.Spec.FindContainer(c.Name) is { } old ? c with { Resources = merge(c.Resources, old.Resources) } : c;
        var spec = pod.Spec ?? new PodSpec();
        return pod with
        {
            Spec = spec with
            {
                Containers = [.. spec.Containers.Select(Keep)],
                InitContainers = spec.InitContainers is null ? null : [.. spec.InitContainers.Select(Keep)],
                Resources = merge(spec.Resources, earlier.Spec?.Resources),
            },
        };
    }

    /// <summary>The pod with the resources that this kubelet has granted before it was restarted, according to the pod's status.</summary>
    public static Pod AsReported(Pod pod)
    {
        var statuses = (pod.Status?.ContainerStatuses ?? []).Concat(pod.Status?.InitContainerStatuses ?? [])
            .Where(s => s.AllocatedResources is not null || s.Resources is not null).DistinctBy(s => s.Name)
            .ToDictionary(s => s.Name, StringComparer.Ordinal);
        Container Reported(Container c) => !statuses.TryGetValue(c.Name, out var status) ? c : c with
        {
            Resources = (status.Resources ?? new()) with { Requests = status.AllocatedResources ?? status.Resources?.Requests },
        };
        var spec = pod.Spec ?? new PodSpec();
        return pod.WithResourcesOf(pod with
        {
            Spec = spec with
            {
                Containers = [.. spec.Containers.Select(Reported)],
                InitContainers = [.. (spec.InitContainers ?? []).Select(Reported)],
                Resources = ReportedOfPod(spec.Resources, pod.Status?.Resources),
            },
        });
    }

    /// <summary>The status also has the sums of the containers, which must not be taken for pod-level resources.</summary>
    private static ResourceRequirements? ReportedOfPod(ResourceRequirements? wanted, ResourceRequirements? reported)
    {
        if (wanted is null || reported is null) return wanted;
        return wanted with { Requests = Of(wanted.Requests, reported.Requests), Limits = Of(wanted.Limits, reported.Limits) };

        static Dictionary<string, Quantity>? Of(IReadOnlyDictionary<string, Quantity>? named, IReadOnlyDictionary<string, Quantity>? had) =>
            named?.Where(r => !Names.Contains(r.Key) || had?.ContainsKey(r.Key) == true)
                .ToDictionary(r => r.Key, r => had?.GetValueOrDefault(r.Key, r.Value) ?? r.Value, StringComparer.Ordinal);
    }

    /// <param name="others">The other pods on the node that use resources.</param>
    /// <returns>Null when the node can grant what the pod requests.</returns>
    public static PendingResize? Check(Pod wanted, IReadOnlyCollection<Pod> others, IReadOnlyDictionary<string, Quantity> allocatable)
    {
        // The status still counts what the pod has, which can be more than it requests.
        var requested = PodAdmission.AsRequested(wanted);
        if (FindShortage([]) is { } never)
            return new PendingResize(Infeasible,
                $"Node didn't have enough capacity: {never.Name}, requested: {never.Requested}, capacity: {never.Capacity}", wanted);
        return FindShortage(others) is { } now
            ? new PendingResize(Deferred, now.ToString(), wanted)
            : null;

        Shortage? FindShortage(IReadOnlyCollection<Pod> running) =>
            PodAdmission.Shortages(requested, running, allocatable, node: null).FirstOrDefault(s => s.Name != "pods");
    }

    /// <summary>Whether the container must be restarted to be given what it has been granted. Init containers are resized in place,
    /// unless they are sidecars.</summary>
    public static bool NeedsRestart(Pod pod, Container container, ContainerRecord record) =>
        record.Resources is { } actual && Changes(InheritedLimits.Effective(pod, container), actual).Any(
            name => container.ResizePolicy?.Any(p => p.ResourceName == name && p.RestartPolicy == "RestartContainer") == true)
        && pod.Spec!.LongRunningContainers().Any(c => c.Name == container.Name);

    /// <summary>Running containers that have not been given yet what they have been granted.</summary>
    public static IEnumerable<(Container Container, ContainerRecord Record)> Unfinished(Pod pod, PodRuntimeState state)
    {
        // Init and ephemeral containers inherit limits too, and cgroup v1 refuses a CPU limit for the pod that is lower than theirs.
        foreach (var container in pod.Spec.AllContainers())
        {
            if (state.Current(container.Name) is { IsRunning: true, Resources: { } actual } record
                && Changes(InheritedLimits.Effective(pod, container), actual).Any())
                yield return (container, record);
        }
    }

    /// <summary>Whether a container has stopped, and will get other resources when it starts again.</summary>
    public static bool AwaitsRestart(Pod pod, PodRuntimeState state) => (pod.Spec ?? new()).LongRunningContainers().Any(
        c => state.Latest(c.Name) is { IsRunning: false, Resources: { } actual } record
            && Changes(InheritedLimits.Effective(pod, c), actual).Any() && PodPlanner.ShouldStart(pod, c, record));

    private static bool SameAmount(IReadOnlyDictionary<string, Quantity>? a, IReadOnlyDictionary<string, Quantity>? b, string name) =>
        Amount.Milli(a, name) == Amount.Milli(b, name);
}
