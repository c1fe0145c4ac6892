using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Measures the extension points of one attempt to schedule a pod, which run one after another.</summary>
public sealed class ExtensionPointTimer(Histogram durations, string profile, TimeProvider time)
{
    private long _start;

    public void Start() => _start = time.GetTimestamp();

    /// <summary>Records an extension point, and starts the time of the next.</summary>
    public void Ran(string extensionPoint, PluginStatus? status = null)
    {
        var took = time.GetElapsedTime(_start);
        durations.With(extensionPoint, (status?.Code ?? PluginCode.Success).ToString(), profile).Observe(took.TotalSeconds);
        Start();
    }
}
