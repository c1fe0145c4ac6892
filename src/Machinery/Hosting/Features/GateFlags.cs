using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Hosting.Features;

/// <summary><c>--feature-gates</c> of a component that has nothing to switch.</summary>
public sealed record GateFlags
{
    [Flag("feature-gates",
        "A set of key=value pairs of the feature gates of Kubernetes. Those that this component reads must have their default value.")]
    public string[] Settings { get; init; } = [];

    /// <summary>Logs the gates that are enabled although MiniKube lacks the feature.</summary>
    /// <exception cref="FlagException">A gate cannot be set.</exception>
    public void Check(GateReader reader, ILoggerFactory logs)
    {
        foreach (var warning in GateSettings.Warnings(Settings, reader))
        {
            HostingLog.FlagWarning(logs.CreateLogger("feature-gates"), warning);
        }
    }
}
