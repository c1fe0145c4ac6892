using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;

/// <summary>Computes the conditions of nodes that no longer report.</summary>
public static class NodeConditionPlan
{
    private static readonly string[] Watched = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];

    /// <summary>The grace period of a node. It is longer before the first report.</summary>
    public static TimeSpan GraceOf(Node node, TimeSpan grace, TimeSpan startup) => IsNew(node) ? startup : grace;

    /// <summary>A node has no Ready condition until it reports or its time for that is over.</summary>
    internal static bool IsNew(Node node) => node.Status?.Conditions?.Any(c => c.Type == "Ready") != true;

    /// <summary>Whether the node's conditions say that it has stopped reporting, as opposed to reporting that it is not ready.</summary>
    public static bool IsMarkedSilent(Node node) =>
        node.Status?.Conditions?.FirstOrDefault(c => c.Type == "Ready") is { Status: "Unknown", Reason: "NodeStatusUnknown" };

    /// <summary>The conditions of a node that no longer reports, or null if they are already up to date.</summary>
    public static IReadOnlyList<NodeCondition>? WhenSilent(Node node, DateTimeOffset now)
    {
        var conditions = (node.Status?.Conditions ?? []).DistinctBy(c => c.Type).ToList();
        var changed = false;
        foreach (var type in Watched)
        {
            var at = conditions.FindIndex(c => c.Type == type);
            if (at < 0)
            {
                conditions.Add(new NodeCondition
                {
                    Type = type,
                    Status = "Unknown",
                    Reason = "NodeStatusNeverUpdated",
                    Message = "Kubelet never posted node status.",
                    LastHeartbeatTime = node.Metadata?.CreationTimestamp,
                    LastTransitionTime = now,
                });
            }
            else if (conditions[at].Status != "Unknown")
            {
                conditions[at] = conditions[at] with
                {
                    Status = "Unknown",
                    Reason = "NodeStatusUnknown",
                    Message = "Kubelet stopped posting node status.",
                    LastTransitionTime = now,
                };
            }
            else
            {
                continue;
            }
            changed = true;
        }
        return changed ? conditions : null;
    }
}
