using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Rejects pods that use resource claims: this scheduler does not allocate devices.</summary>
public sealed class DynamicResources : IPreFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "DynamicResources";

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } = [new(ClusterEvent.PodUpdated)];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        var claims = pod.Spec.ResourceClaims ?? [];
        return claims.Count == 0
            ? PreFilterResult.Skip
            : new PreFilterResult(PluginStatus.Unresolvable(
                $"resource claims are not supported by this cluster: {string.Join(", ", claims.Select(c => c.Name))}"));
    }
}
