namespace MiniKube.ControlPlane.Scheduler.Queue;

/// <summary>How long pods wait between attempts.</summary>
public sealed record QueueOptions
{
    public TimeSpan InitialBackoff { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>After this time a rejected pod is retried even if no event suggests it.</summary>
    public TimeSpan MaxUnschedulable { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Whether namespaces take turns.</summary>
    public bool MultiTenant { get; init; }
}
