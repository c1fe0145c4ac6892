using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission.LimitRanges;

/// <summary>Gives containers without requests or limits the defaults of a limit range.</summary>
internal static class ContainerDefaults
{
    private const string Annotation = "kubernetes.io/limit-ranger";
    private static readonly IReadOnlyDictionary<string, Quantity> None = new Dictionary<string, Quantity>();

    /// <returns>The same pod if nothing is missing.</returns>
    public static Pod Fill(Pod pod, LimitRangeItem item)
    {
        if (item.Type != "Container" || pod.Spec is not { } spec) return pod;
        var notes = new List<string>();
        var containers = spec.Containers.Map(c => Fill(c, item, "container", notes));
        var inits = spec.InitContainers.Map(c => Fill(c, item, "init container", notes));
        if (notes.Count == 0) return pod;
        var before = pod.Annotations.GetValueOrDefault(Annotation) is { Length: > 0 } earlier ? earlier + "; " : "LimitRanger plugin set: ";
        var annotations = new Dictionary<string, string>(pod.Annotations) { [Annotation] = before + string.Join("; ", notes) };
        return pod with
        {
            Metadata = (pod.Metadata ?? new ObjectMeta()) with { Annotations = annotations },
            Spec = spec with { Containers = containers ?? [], InitContainers = inits },
        };
    }

    private static Container Fill(Container container, LimitRangeItem item, string what, List<string> notes)
    {
        var limits = container.Resources?.Limits ?? None;
        var requests = container.Resources?.Requests ?? None;

        // A limit without a request is the request too; a default must not lower it.
        var newRequests = Missing(item.DefaultRequest ?? item.Default, name => requests.ContainsKey(name) || limits.ContainsKey(name));
        var newLimits = Missing(item.Default, limits.ContainsKey);
        if (newRequests.Count > 0) notes.Add($"{string.Join(", ", newRequests.Select(r => r.Key))} request for {what} {container.Name}");
        if (newLimits.Count > 0) notes.Add($"{string.Join(", ", newLimits.Select(r => r.Key))} limit for {what} {container.Name}");
        if (newRequests.Count + newLimits.Count == 0) return container;
        return container with
        {
            Resources = (container.Resources
                ?? new ResourceRequirements()) with
            {
                Requests = Join(container.Resources?.Requests, newRequests),
                Limits = Join(container.Resources?.Limits, newLimits),
            },
        };
    }

    private static List<KeyValuePair<string, Quantity>> Missing(IReadOnlyDictionary<string, Quantity>? defaults,
        Func<string, bool> isSet) =>
            [.. (defaults ?? None).Where(d => !isSet(d.Key)).OrderBy(d => d.Key, StringComparer.Ordinal)];

    private static IReadOnlyDictionary<string, Quantity>? Join(IReadOnlyDictionary<string, Quantity>? amounts,
        List<KeyValuePair<string, Quantity>> more) =>
            more.Count == 0 ? amounts : new Dictionary<string, Quantity>((amounts ?? None).Concat(more), StringComparer.Ordinal);
}
