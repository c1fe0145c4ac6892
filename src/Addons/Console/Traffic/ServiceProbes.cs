using MiniKube.Addons.Console.Watching;

namespace MiniKube.Addons.Console.Traffic;

/// <summary>Decides to which Services the console connects, at which node, and which outcomes count.</summary>
internal static class ServiceProbes
{
    private const int MaxServices = 50;

    /// <summary>A Service is usually created together with its pods, which take a moment to start.</summary>
    private static readonly TimeSpan StartupTime = TimeSpan.FromSeconds(10);

    /// <param name="all">In the order of <see cref="ServiceView.AllOf"/>, so those without a ready pod are left out last.</param>
    public static List<ServiceView> Chosen(IEnumerable<ServiceView> all) =>
        [.. all.Where(s => s is { NodePort: > 0, LeadsToPods: true }).Take(MaxServices)];

    /// <summary>The nodes that are Ready take turns. Null if there is none to connect to.</summary>
    public static NodeView? NodeFor(ServiceView service, IEnumerable<NodeView> nodes, long round)
    {
        var candidates = nodes.Where(n => n is { Ready: "True", Address.Length: > 0 } && service.IsServedAt(n.Name)).ToList();
        return candidates.Count == 0 ? null : candidates[(int)(round % candidates.Count)];
    }

    /// <summary>Whether the outcomes of a Service count from this one on. A Service that has ready pods counts from its first success,
    /// because a NetworkPolicy may admit its clients but not the console.</summary>
    public static bool BeginsToCount(ServiceView service, Outcome outcome)
    {
        if (outcome.Error is null) return true;
        var created = service.Service.Metadata?.CreationTimestamp?.Value ?? default;
        return service.Ready == 0 && outcome.Sent - created >= StartupTime;
    }
}
