using System.Globalization;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Protections;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>One process of a cluster: starts it, finds it, sends it signals. It is detached, in a session of its own, with a log file and a
/// record of its pid in the state folder. The shell that started it waits for its end, and a subshell limits the size of its log. If it
/// is a <see cref="StaticPod"/>, the kubelet does this instead, and if it has a <see cref="ProcessSpec.Unit"/>, systemd.</summary>
public sealed partial class ClusterProcess(ProcessSpec spec, ClusterPaths paths, TimeProvider time)
{
    /// <summary>
    /// Starts the command, prints its pid, and waits. Unless the process was stopped on purpose, <see cref="CrashRestart"/> decides what
    /// follows; if that fails, it is tried again for as long as the process has a record. Users and pods can make a process log a lot, so
    /// its log is emptied at 64 MiB, and the last 8 MiB are kept.
    /// </summary>
    private static readonly string Keeper = $$"""
        log=$1 stopped=$2 mk=$3 state=$4 name=$5 record=$6; shift 6
        "$@" >>"$log" 2>&1 </dev/null &
        pid=$!; echo $pid
        exec >>"$log" 2>&1 </dev/null
        trim() {
          trap 'kill $!; exit' TERM
          while [ -e /proc/$pid ]; do
            [ "$(stat -c %s "$log")" -lt {{ProcessLimits.Log.Max}} ] || { tail -c 8M "$log" >"$log.1"; : >"$log"; }
            sleep 10 & wait $!
          done
        }
        trim &
        wait $pid; code=$?
        kill $! 2>/dev/null
        delay=1
        until [ -e "$stopped" ] || "$mk" ended "$name" $pid $code --state "$state" || [ ! -e "$record" ]; do
          sleep $delay; delay=$((delay < 15 ? delay * 2 : 30))
        done
        """;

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

    private string RunFolder => (Container?.Paths ?? paths).Run;

    private string RecordFile => Path.Combine(RunFolder, Name + ".json");

    private string StoppedFile => Path.Combine(RunFolder, Name + ".stopped");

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
    public ProcessRecord? ReadRecord() => _staticPod?.Find() is { } running ? running
        : Unit is { } unit ? unit.ReadRecord()
        : Container is null ? ProcessRecord.Load(RecordFile) : Container.Load(RecordFile);

    /// <summary>Starts the process unless it is running. Returns whether it was started.</summary>
    /// <exception cref="ClusterException">The program could not be started.</exception>
    public async Task<bool> StartAsync(CancellationToken cancellationToken)
    {
        using (await LockAsync(cancellationToken).ConfigureAwait(false))
        {
            File.Delete(StoppedFile);
            if (IsRunning && (Spec.StaticPod is null || File.Exists(Spec.StaticPod.Manifest(paths)))) return false;
            if (Container is not { IsHere: false })
            {
                await (Spec.StaticPod is { } pod ? PlaceAsync(pod, cancellationToken)
                    : Unit is { } unit ? StartUnitAsync(unit, cancellationToken)
                    : LaunchAsync(null, cancellationToken)).ConfigureAwait(false);
                return true;
            }
        }

        await Container.StartAsync(Name, cancellationToken).ConfigureAwait(false);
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
    public async Task<bool> StopAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken)
    {
        if (Unit is { } unit) return await StopUnitAsync(unit, grace, signal, cancellationToken).ConfigureAwait(false);
        if (ReadRecord() is not null)
        {
            PreventRestart();
            // A restart may be in progress: wait for it, so that its process is found below.
            if (!IsRunning) (await LockAsync(cancellationToken).ConfigureAwait(false)).Dispose();
        }

        return await EndAsync(grace, signal, cancellationToken).ConfigureAwait(false);
    }

    private async Task<bool> EndAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken)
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
        await LaunchAsync(failed, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// Deletes the record of a process that has ended. That it was stopped stays noted, because its shell may not have looked yet.
    /// </summary>
    internal void Forget()
    {
        File.Delete(RecordFile);
        Unit?.Forget();
    }

    private void PreventRestart()
    {
        RegularFiles.Replace(StoppedFile, "");
        if (Spec.StaticPod is { } pod) Withdraw(pod);
    }

    private static DateTimeOffset? WrittenAt(string file) => new FileInfo(file) is { Exists: true } found ? found.LastWriteTimeUtc : null;

    private async Task LaunchAsync(ProcessRecord? failed, CancellationToken cancellationToken)
    {
        // Not cancelled after this: a process without a record could not be found again.
        cancellationToken.ThrowIfCancellationRequested();
        RequireData();
        Directory.CreateDirectory(Path.GetDirectoryName(Spec.LogFile)!);
        var scope = Spec.IsUnprivileged ? [] : LoginScope.Leave(Path.Exists);
        List<string> command = ["--fork", .. scope, "/bin/sh", "-c", Keeper, "keeper", Spec.LogFile, StoppedFile,
            paths.Binary("mk"), paths.Root, Name, RecordFile];
        if (Spec is { NetworkNamespace: { } ns, Container: null })
            command.AddRange(["nsenter", .. NodeMounts.Enter(ns), .. NodeMounts.WithHostName(Spec.RunsOn)]);
        if (Environment.IsPrivilegedProcess && !Spec.IsUnprivileged) command.AddRange(["setpriv", "--groups", TrafficGroup.Of(Spec)]);
        var environment = Spec.Environment.Select(e => (e.Key, e.Value));
        var started = await Tool.RunAsync("setsid", [.. command, Spec.FileName, .. Spec.Arguments], environment: environment,
            cancellationToken: CancellationToken.None).ConfigureAwait(false);
        var pid = int.Parse(started.Require().Trim(), CultureInfo.InvariantCulture);
        var stat = ProcessStat.Read(pid);
        try
        {
            Register(pid, stat, failed);
        }
        catch when (stat is not null)
        {
            // Without a record it could not be stopped, and the next attempt would start a second one.
            Signal.Kill.Send(pid);
            throw;
        }

        if (stat is null && failed is null) throw new ClusterException($"{Name} ended immediately after its start; see {Spec.LogFile}");
    }

    private void Register(int pid, ProcessStat? stat, ProcessRecord? failed)
    {
        NodeCgroup.Join(Spec, pid);
        if (!Spec.IsUnprivileged) DiskThrottle.Join(Name, pid);
        new ProcessRecord
        {
            Pid = pid,
            StartTicks = stat?.StartTicks ?? 0,
            BootId = ProcessFinder.BootId,
            PidNamespace = Container is null ? null : ProcessFinder.OwnNamespace,
            StartedAt = time.GetUtcNow(),
            Restarts = ReadRecord() is { } before ? before.Restarts + 1 : 0,
            Failure = failed?.Failure,
            Pause = failed?.Pause ?? TimeSpan.Zero,
        }.Save(RecordFile);
    }

    /// <summary>Only one program at a time may start the process, or two that find it dead would both start it.</summary>
    private Task<IDisposable> LockAsync(CancellationToken cancellationToken) =>
        FileLock.TakeAsync(Path.Combine(RunFolder, Name + ".starting"), time, cancellationToken);
}
