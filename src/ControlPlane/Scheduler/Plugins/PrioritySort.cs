using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Sorts pods by priority, and pods of the same priority by how long they have waited for this attempt.</summary>
public sealed class PrioritySort : IQueueSortPlugin
{
    public const string PluginName = "PrioritySort";

    public string Name => PluginName;

    public int Compare(QueuedPod a, QueuedPod b)
    {
        var byPriority = b.Pod.Priority.CompareTo(a.Pod.Priority);
        return byPriority != 0 ? byPriority : a.Since.CompareTo(b.Since);
    }
}
