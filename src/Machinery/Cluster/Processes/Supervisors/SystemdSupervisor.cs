using MiniKube.Machinery.Cluster.Processes.Disks;

namespace MiniKube.Machinery.Cluster.Processes.Supervisors;

/// <summary>Leaves a process to its systemd unit, which also starts it after a reboot.</summary>
internal sealed class SystemdSupervisor(ClusterProcess process, ProcessUnit unit) : ISupervisor
{
    public ProcessRecord? ReadRecord() => unit.ReadRecord();

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        process.RequireData();
        var record = await unit.StartAsync(cancellationToken).ConfigureAwait(false);
        if (new ProcessFinder().Find(record) is null)
            throw new ClusterException($"{process.Name} ended immediately after its start; see {process.Spec.LogFile}");
        DiskThrottle.Join(process.Name, record.Pid);
    }

    /// <summary>Stops the unit, too, because systemd may be about to restart the process.</summary>
    public async Task<bool> StopAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken)
    {
        using var _ = await process.LockAsync(cancellationToken).ConfigureAwait(false);
        if (ReadRecord() is not null) process.PreventRestart();
        var wasRunning = await process.EndAsync(grace, signal, cancellationToken).ConfigureAwait(false);
        await unit.StopAsync(cancellationToken).ConfigureAwait(false);
        return wasRunning;
    }

    public void Forget() => unit.Forget();
}
