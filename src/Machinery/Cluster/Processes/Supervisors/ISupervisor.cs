namespace MiniKube.Machinery.Cluster.Processes.Supervisors;

/// <summary>What starts one <see cref="ClusterProcess"/>, and restarts it after a failure. Signals do not go through it.</summary>
internal interface ISupervisor
{
    /// <summary>Whether it has been told to end the process, which needs a new start even if it still runs.</summary>
    bool IsWithdrawn => false;

    /// <summary>Whether <see cref="StartAsync"/> has another <c>mk</c> start the process, which takes the lock itself.</summary>
    bool DelegatesStart => false;

    /// <summary>Null if the process was never started.</summary>
    ProcessRecord? ReadRecord();

    /// <summary>Returns when the process runs. The caller holds its lock, unless <see cref="DelegatesStart"/>.</summary>
    /// <exception cref="ClusterException">It could not be started.</exception>
    Task StartAsync(CancellationToken cancellationToken);

    /// <summary>Starts the process for <see cref="CrashRestart"/>, which holds its lock. The kubelet and systemd need no help.</summary>
    Task RestartAsync(ProcessRecord failed, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Ends the process, and cancels a pending restart. Returns whether it was running.</summary>
    Task<bool> StopAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken);

    /// <summary>Prevents a restart, for a supervisor that does not look at <see cref="ClusterProcess.IsStopped"/>.</summary>
    void Withdraw()
    {
    }

    /// <summary>Deletes the records that it keeps outside the state folder.</summary>
    void Forget()
    {
    }
}
