namespace MiniKube.Node.Kubelet.Model;

/// <summary>How long the pods from one priority up to that of the next period have to end when the node shuts down.</summary>
public sealed record ShutdownPeriod(int Priority, TimeSpan Grace)
{
    /// <summary>The period with the highest priority that the pod has reached, or else the lowest.</summary>
    internal static ShutdownPeriod Of(Pod pod, IReadOnlyList<ShutdownPeriod> periods)
    {
        var reached = periods.Where(period => period.Priority <= (pod.Spec?.Priority ?? 0));
        return reached.MaxBy(period => period.Priority) ?? periods.MinBy(period => period.Priority)!;
    }
}
