using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Machinery.Hosting.Features;

/// <summary>The flag <c>--feature-gates</c>.</summary>
public sealed record GateFlags
{
    [Flag("feature-gates",
        "A set of key=value pairs of the feature gates of Kubernetes. Most of those that this component reads must have their default.")]
    public string[] Settings { get; init; } = [];

    /// <summary>Logs the gates that are enabled although MiniKube lacks the feature.</summary>
    /// <exception cref="FlagException">A gate cannot be set.</exception>
    public FeatureSet Check(GateReader reader, ILoggerFactory logs, string emulatedVersion = KubernetesVersion.Release)
    {
        var features = FeatureSet.Of(reader, Settings, emulatedVersion);
        foreach (var warning in features.Warnings)
        {
            HostingLog.FlagWarning(logs.CreateLogger("feature-gates"), warning);
        }

        return features;
    }
}
