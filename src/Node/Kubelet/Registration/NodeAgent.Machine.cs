using MiniKube.Node.Kubelet.Eviction;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>What the node reports about its machine: pressures and reboots.</summary>
public sealed partial class NodeAgent
{
    private readonly PressureTracker _pressures = new(settings.Thresholds, settings.Eviction, time);
    private bool _hasReportedReboot;

    /// <summary>Measures the node. A pressure that begins or ends is reported at once.</summary>
    /// <returns>What pods are to be evicted for now.</returns>
    /// <exception cref="IOException">The machine cannot be measured.</exception>
    public NodePressures Measure()
    {
        var before = _pressures.Reported;
        var due = _pressures.Observe(room.Read());
        if (_pressures.Reported != before) Wake();
        return due;
    }

    /// <summary>Records a warning about the node, if it is registered.</summary>
    public void Warn(string reason, string message)
    {
        if (_node is { } node) events.Event(node, "Warning", reason, message);
    }

    /// <summary>If the machine cannot be measured, the last result stays.</summary>
    private void MeasurePressures()
    {
        try
        {
            _pressures.Observe(room.Read());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.NodeNotMeasured(e.Message);
        }
    }

    private void ReportReboot()
    {
        if (_hasReportedReboot || _node?.Status?.NodeInfo?.BootID is not { Length: > 0 } earlier || earlier == facts.BootId) return;
        _hasReportedReboot = true;
        Warn("Rebooted", $"Node {settings.NodeName} has been rebooted, boot id: {facts.BootId}");
    }
}
