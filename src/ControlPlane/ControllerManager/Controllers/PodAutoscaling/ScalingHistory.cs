namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>A number of replicas, or a change of it, at a time.</summary>
public readonly record struct ReplicasAt(int Replicas, DateTimeOffset Time);

/// <summary>What was recommended and done for one target. Immutable.</summary>
/// <param name="Recommendations">What the metrics asked for.</param>
/// <param name="Changes">What was done: positive numbers for additional replicas.</param>
public sealed record ScalingHistory(IReadOnlyList<ReplicasAt> Recommendations, IReadOnlyList<ReplicasAt> Changes)
{
    /// <summary>Longer than every stabilization window and every period of a policy.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <summary>The present number counts as recommended, so that a new controller does not remove replicas at once.</summary>
    public static ScalingHistory Start(int replicas, DateTimeOffset now) => new([new ReplicasAt(replicas, now)], []);

    public ScalingHistory Recommend(int replicas, DateTimeOffset now) =>
        this with { Recommendations = [.. Recommendations.Where(r => now - r.Time <= Longest), new ReplicasAt(replicas, now)] };

    public ScalingHistory Change(int from, int to, DateTimeOffset now) =>
        this with { Changes = [.. Changes.Where(c => now - c.Time <= Longest), new ReplicasAt(to - from, now)] };

    /// <summary>The replicas that were added within the last seconds, less those that were removed.</summary>
    public int Added(int seconds, DateTimeOffset now) =>
        Changes.Where(c => now - c.Time < TimeSpan.FromSeconds(seconds)).Sum(c => c.Replicas);
}
