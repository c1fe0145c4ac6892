using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>A function from the requested share of a resource to a score. It is linear between its points.</summary>
/// <param name="Points">Percentages in ascending order, with scores from 0 to 100.</param>
public sealed record UtilizationShape(IReadOnlyList<(long Utilization, long Score)> Points)
{
    private const int LargestScore = 10;

    /// <exception cref="ConfigurationException">There are no points, or they are out of range or order.</exception>
    public static UtilizationShape Read(YamlObject? ratio)
    {
        var shape = Read(ratio?.List("shape") ?? [], "requestedToCapacityRatio.shape");
        ratio?.RefuseOthers();
        return shape;
    }

    /// <inheritdoc cref="Read(YamlObject)"/>
    public static UtilizationShape Read(IEnumerable<YamlObject> shape, string path)
    {
        var points = shape.Select(ReadPoint).ToList();
        if (points.Count == 0) throw new ConfigurationException($"{path}: at least one point must be specified");
        if (points.Zip(points.Skip(1)).Any(p => p.First.Utilization >= p.Second.Utilization))
            throw new ConfigurationException($"{path}: utilization values must be sorted in increasing order");
        return new UtilizationShape(points);
    }

    public long Score(long utilization)
    {
        var next = 0;
        while (next < Points.Count && Points[next].Utilization < utilization) next++;
        if (next == 0) return Points[0].Score;
        if (next == Points.Count) return Points[^1].Score;
        var (before, after) = (Points[next - 1], Points[next]);
        return before.Score
            + ((after.Score - before.Score) * (utilization - before.Utilization) / (after.Utilization - before.Utilization));
    }

    private static (long Utilization, long Score) ReadPoint(YamlObject point)
    {
        var (utilization, score) = (point.Number("utilization") ?? 0, point.Number("score") ?? 0);
        point.RefuseOthers();
        if (utilization is < 0 or > 100)
            throw new ConfigurationException($"{point.Path}.utilization: {utilization} is not in the range 0-100");
        if (score is < 0 or > LargestScore)
            throw new ConfigurationException($"{point.Path}.score: {score} is not in the range 0-{LargestScore}");
        return (utilization, score * Scores.Max / LargestScore);
    }
}
