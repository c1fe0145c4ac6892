using MiniKube.Machinery.Cluster.Faults;

namespace MiniKube.Machinery.Cluster.Processes;

public sealed partial class ClusterProcess
{
    internal SystemdHost Systemd { get; init; } = new();

    /// <summary>Null unless systemd keeps the process.</summary>
    private ProcessUnit? Unit => Spec.Unit is null ? null : new ProcessUnit(Spec, paths, Systemd, time);

    private async Task StartUnitAsync(ProcessUnit unit, CancellationToken cancellationToken)
    {
        RequireData();
        var record = await unit.StartAsync(cancellationToken).ConfigureAwait(false);
        if (_finder.Find(record) is null) throw new ClusterException($"{Name} ended immediately after its start; see {Spec.LogFile}");
        DiskThrottle.Join(Name, record.Pid);
    }

    /// <summary>Stops the unit, too, because systemd may be about to restart the process.</summary>
    private async Task<bool> StopUnitAsync(ProcessUnit unit, TimeSpan grace, Signal signal, CancellationToken cancellationToken)
    {
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        if (ReadRecord() is not null) PreventRestart();
        var wasRunning = await EndAsync(grace, signal, cancellationToken).ConfigureAwait(false);
        await unit.StopAsync(cancellationToken).ConfigureAwait(false);
        return wasRunning;
    }
}
