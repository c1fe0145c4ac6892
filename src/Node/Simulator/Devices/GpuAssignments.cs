namespace MiniKube.Node.Simulator.Devices;

/// <summary>Chooses the GPUs of one node for pods that request them as an extended resource. The statuses of the pods say which are
/// taken, so nothing is lost in a restart. Safe for concurrent use.</summary>
internal sealed class GpuAssignments
{
    private readonly Lock _gate = new();

    /// <summary>By the UID of the pod. Covers the time until its status shows them.</summary>
    private readonly Dictionary<string, HeldDevice[]> _reserved = new(StringComparer.Ordinal);

    /// <summary>Gives the same answer each time for a pod that has got its GPUs.</summary>
    /// <param name="pods">Returns all pods of the node.</param>
    public PodDevices Reserve(Pod pod, NodeGpus gpus, Func<IEnumerable<Pod>> pods)
    {
        if (gpus.Spec.Resource is not { } resource || !PodResources.Requests(pod).TryGetValue(resource, out var total))
            return PodDevices.None;
        lock (_gate)
        {
            if (_reserved.TryGetValue(pod.Uid, out var known)) return new(known);
            var taken = Taken([.. pods().Where(other => !other.IsTerminal && other.Uid != pod.Uid)]);
            var free = gpus.Healthy.Where(index => !taken.Contains(gpus.IdOf(index))).ToList();
            return free.Count >= total.Value ? new(_reserved[pod.Uid] = [.. Choose(pod, gpus, resource, free)]) : PodDevices.None with
            {
                Refusal = $"Allocate failed due to requested number of devices unavailable for {resource}. "
                    + $"Requested: {total.Value}, Available: {free.Count}, which is unexpected",
            };
        }
    }

    /// <summary>Prefers the smallest group of links that has enough for a container. Init containers use the GPUs of the others.</summary>
    private static IEnumerable<HeldDevice> Choose(Pod pod, NodeGpus gpus, string resource, List<int> free)
    {
        foreach (var container in pod.Spec!.LongRunningContainers())
        {
            var count = (int)PodResources.RequestsOf(container).GetValueOrDefault(resource, Quantity.Zero).Value;
            var groups = free.GroupBy(gpus.LinkGroupOf).OrderBy(group => (group.Count() < count, Math.Abs(group.Count() - count)));
            foreach (var index in groups.SelectMany(group => group).Take(count).Order().ToList())
            {
                free.Remove(index);
                yield return new(container.Name, resource, gpus.IdOf(index));
            }
        }
    }

    private HashSet<string> Taken(Pod[] pods)
    {
        foreach (var gone in _reserved.Keys.Except(pods.Select(pod => pod.Uid)).ToList()) _reserved.Remove(gone);
        return
        [
            .. _reserved.Values.SelectMany(held => held).Select(device => device.Id),
            .. from pod in pods
               from container in (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
               from resource in container.AllocatedResourcesStatus ?? []
               from device in resource.Resources ?? []
               select device.ResourceID,
        ];
    }
}
