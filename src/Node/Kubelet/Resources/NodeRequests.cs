namespace MiniKube.Node.Kubelet.Resources;

/// <summary>Separates what a pod needs of the node's capacity from the extended resources that the scheduler has turned into a claim. Pure.
/// </summary>
internal static class NodeRequests
{
    /// <summary>The pod without the requests and limits that its claim satisfies.</summary>
    public static Pod WithoutClaimed(this Pod pod)
    {
        if (pod is not { Spec: { } spec, Status.ExtendedResourceClaimStatus.RequestMappings: { } mappings }) return pod;
        return pod with { Spec = spec with { Containers = Strip(spec.Containers), InitContainers = Strip(spec.InitContainers) } };

        Container[] Strip(IReadOnlyList<Container>? containers) => [.. (containers ?? []).Select(c => c.Resources is not { } all ? c
            : c with { Resources = all with { Requests = Unclaimed(c, all.Requests), Limits = Unclaimed(c, all.Limits) } })];

        Dictionary<string, Quantity>? Unclaimed(Container container, IReadOnlyDictionary<string, Quantity>? amounts) => amounts
            ?.Where(a => !CanBeClaimed(a.Key) || !mappings.Any(m => m.ContainerName == container.Name && m.ResourceName == a.Key))
            .ToDictionary(StringComparer.Ordinal);
    }

    private static bool CanBeClaimed(string resource) =>
        PodResources.IsExtended(resource) || resource.StartsWith(DeviceClasses.ImplicitPrefix, StringComparison.Ordinal);
}
