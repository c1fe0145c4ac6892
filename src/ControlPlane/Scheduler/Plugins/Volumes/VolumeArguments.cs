using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>The arguments of <see cref="VolumeBinding"/>.</summary>
/// <param name="Shape">Scores the share of a node's storage that the pod's claims would take.</param>
internal sealed record VolumeArguments(TimeSpan BindTimeout, UtilizationShape Shape)
{
    public static VolumeArguments Default { get; } = new(TimeSpan.FromMinutes(10), new UtilizationShape([(0, Scores.Max), (100, 0)]));

    /// <exception cref="ConfigurationException">The timeout is negative, or the shape is invalid.</exception>
    public static VolumeArguments Read(YamlObject arguments)
    {
        var seconds = arguments.Number("bindTimeoutSeconds") ?? (int)Default.BindTimeout.TotalSeconds;
        if (seconds < 0)
        {
            throw new ConfigurationException("bindTimeoutSeconds: invalid BindTimeoutSeconds, should not be a negative value");
        }

        var points = arguments.List("shape").ToList();
        return new(TimeSpan.FromSeconds(seconds), points.Count == 0 ? Default.Shape : UtilizationShape.Read(points, "shape"));
    }
}
