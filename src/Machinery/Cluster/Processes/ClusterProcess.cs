using MiniKube.Machinery.Cluster.Processes.Disks;
using MiniKube.Machinery.Cluster.Processes.Supervisors;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>One process of a cluster: starts it, finds it, sends it signals. Its <see cref="ISupervisor"/> keeps it running
/// after this program has ended.</summary>
public sealed class ClusterProcess(ProcessSpec spec, ClusterPaths paths, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private readonly ProcessFinder _finder = new();

    public ProcessSpec Spec { get; } = spec;

    public string Name => Spec.Name;

    public bool IsRunning => Find() is not null;

    /// <summary>Whether the process was stopped on purpose. It is then not restarted until <see cref="StartAsync"/>.</summary>
    public bool IsStopped => File.Exists(StoppedFile);

    /// <summary>When it was killed or stopped on purpose; null if it was not.</summary>
    public DateTimeOffset? StoppedAt => WrittenAt(StoppedFile);

    /// <summary>When it was last paused by <see cref="Pause"/>; null if it has been resumed.</summary>
    public DateTimeOffset? PausedAt => WrittenAt(PausedFile);

    /// <summary>Null if the cluster has no containers.</summary>
    internal ClusterContainer? Container { get; } = spec.Container is { } name ? new ClusterContainer(name, paths, time) : null;

    internal SystemdHost Systemd { get; init; } = new();

    private ISupervisor Supervisor => field ??= this switch
    {
        { Spec.StaticPod: { } pod } => new StaticPodSupervisor(this, pod, paths, time),
        { Spec.Unit: not null } => new SystemdSupervisor(this, new ProcessUnit(Spec, paths, Systemd, time)),
        { Container: { } container } => new ContainerSupervisor(this, container, paths, time),
        _ => new ShellSupervisor(this, paths, time),
    };

    private string RunFolder => (Container?.Paths ?? paths).Run;

    internal string RecordFile => Path.Combine(RunFolder, Name + ".json");

    internal string StoppedFile => Path.Combine(RunFolder, Name + ".stopped");

    private string PausedFile => Path.Combine(RunFolder, Name + ".paused");

    /// <summary>The running process, or null. A paused process counts as running.</summary>
    public ProcessStat? Find() => _finder.Find(ReadRecord());

    /// <summary>The arguments that it runs with, which may be those of an earlier plan. Null if it is not running.</summary>
    public IReadOnlyList<string>? ReadArguments()
    {
        try
        {
            return Find() is { } stat && File.ReadAllText($"/proc/{stat.Pid}/cmdline").Split('\0') is [_, .. var arguments, _]
                ? arguments
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>What is recorded of its last start; null if it was never started.</summary>
    public ProcessRecord? ReadRecord() => Supervisor.ReadRecord();

    /// <summary>Starts the process unless it is running. Returns whether it was started.</summary>
    /// <exception cref="ClusterException">The program could not be started.</exception>
    public async Task<bool> StartAsync(CancellationToken cancellationToken)
    {
        using (await LockAsync(cancellationToken).ConfigureAwait(false))
        {
            File.Delete(StoppedFile);
            if (IsRunning && !Supervisor.IsWithdrawn) return false;
            if (!Supervisor.DelegatesStart)
            {
                await Supervisor.StartAsync(cancellationToken).ConfigureAwait(false);
                return true;
            }
        }

        await Supervisor.StartAsync(cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// Sends SIGTERM, and SIGKILL after <paramref name="grace"/>. Also cancels a pending restart. Returns whether the process was running.
    /// </summary>
    public Task<bool> StopAsync(TimeSpan grace, CancellationToken cancellationToken) =>
        StopAsync(grace, Signal.Terminate, cancellationToken);

    /// <summary>The same with the usual grace period of 10 seconds.</summary>
    public Task<bool> StopAsync(CancellationToken cancellationToken) => StopAsync(TimeSpan.FromSeconds(10), cancellationToken);

    /// <summary>The same with another signal than SIGTERM.</summary>
    public Task<bool> StopAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken) =>
        Supervisor.StopAsync(grace, signal, cancellationToken);

    /// <summary>Stops a process whose supervisor needs no more than <see cref="PreventRestart"/>.</summary>
    internal async Task<bool> EndWithoutRestartAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken)
    {
        if (ReadRecord() is not null)
        {
            PreventRestart();
            // A restart may be in progress: wait for it, so that its process is found below.
            if (!IsRunning) (await LockAsync(cancellationToken).ConfigureAwait(false)).Dispose();
        }

        return await EndAsync(grace, signal, cancellationToken).ConfigureAwait(false);
    }

    internal async Task<bool> EndAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken)
    {
        if (!Send(signal)) return false;
        if (Find() is { IsPaused: true } paused) Signal.Continue.Send(paused.Pid);
        var deadline = time.GetUtcNow() + grace;
        while (Find() is { } stat)
        {
            if (time.GetUtcNow() > deadline) Signal.Kill.Send(stat.Pid);
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>Kills the process without warning. It is not restarted. Returns false if it was not running.</summary>
    /// <param name="signal">Another signal that ends it.</param>
    public bool Kill(Signal signal = Signal.Kill)
    {
        if (!IsRunning) return false;
        PreventRestart();
        return Send(signal);
    }

    /// <summary>
    /// Freezes the process: it keeps its memory and connections and responds to nothing. Returns false if it was not running.
    /// </summary>
    public bool Pause()
    {
        if (Find() is { IsPaused: false }) RegularFiles.Replace(PausedFile, "");
        return Send(Signal.Stop);
    }

    /// <summary>Continues a paused process. Returns false if it was not running.</summary>
    public bool Resume()
    {
        if (File.Exists(PausedFile)) File.Delete(PausedFile);
        return Send(Signal.Continue);
    }

    /// <summary>
    /// Sends any signal. A process that ends of it is restarted, as after a failure. Returns false if it was not running.
    /// </summary>
    public bool Send(Signal signal)
    {
        if (Find() is not { } stat) return false;
        signal.Send(stat.Pid);
        return true;
    }

    /// <summary>Updates the record of a process that ended by itself. Returns null if another process has taken its place.</summary>
    internal async Task<ProcessRecord?> RecordFailureAsync(int pid, Func<ProcessRecord, ProcessRecord> change,
        CancellationToken cancellationToken)
    {
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        if (ReadRecord() is not { } record || record.Pid != pid) return null;
        record = change(record);
        record.Save(RecordFile);
        return record;
    }

    /// <summary>
    /// Starts the process again after a failure, unless it was stopped or started in the meantime. Returns whether it was started.
    /// </summary>
    internal async Task<bool> RestartAsync(ProcessRecord failed, CancellationToken cancellationToken)
    {
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        if (IsStopped || ReadRecord()?.Pid != failed.Pid) return false;
        await Supervisor.RestartAsync(failed, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// Deletes the record of a process that has ended. That it was stopped stays noted, because its shell may not have looked yet.
    /// </summary>
    internal void Forget()
    {
        File.Delete(RecordFile);
        Supervisor.Forget();
    }

    internal void PreventRestart()
    {
        RegularFiles.Replace(StoppedFile, "");
        Supervisor.Withdraw();
    }

    private static DateTimeOffset? WrittenAt(string file) => new FileInfo(file) is { Exists: true } found ? found.LastWriteTimeUtc : null;

    /// <exception cref="ClusterException">The process would start without its data.</exception>
    internal void RequireData()
    {
        if (!SmallDisk.Of(this, paths).HasContents)
            throw new ClusterException($"the data of {Name} is on a disk that is not mounted any more; get it back with `mk heal {Name}`");
    }

    /// <summary>Only one program at a time may start the process, or two that find it dead would both start it.</summary>
    internal Task<IDisposable> LockAsync(CancellationToken cancellationToken) =>
        FileLock.TakeAsync(Path.Combine(RunFolder, Name + ".starting"), time, cancellationToken);
}
