using System.Globalization;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>The systemd unit of one process. Its commands, in <c>supervise.sh</c>, record each start and failure, so reading its state
/// takes no call to systemd.</summary>
internal sealed class ProcessUnit(ProcessSpec spec, ClusterPaths paths, SystemdHost host, TimeProvider time)
{
    private static readonly TimeSpan MaxStartTime = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private string Name => spec.Unit!;

    private string StartedFile => Path.Combine(host.Records, spec.Name + ".started");

    private string FailedFile => Path.Combine(host.Records, spec.Name + ".failed");

    /// <summary>The end of the log at the time of the last failure.</summary>
    private string TailFile => Path.Combine(host.Records, spec.Name + ".tail");

    /// <summary>Null if the process has not been started since the boot.</summary>
    public ProcessRecord? ReadRecord()
    {
        if (Words(StartedFile) is not [var pid, var ticks, var restarts]) return null;
        var failure = Words(FailedFile) is [var how, var status]
            ? CrashRestart.Reason(how == "exited" ? $"exit code {status}" : $"killed by SIG{status}", TailFile)
            : null;
        return new ProcessRecord
        {
            Pid = int.Parse(pid, CultureInfo.InvariantCulture),
            StartTicks = long.Parse(ticks, CultureInfo.InvariantCulture),
            StartedAt = File.GetLastWriteTimeUtc(StartedFile),
            Restarts = int.Parse(restarts, CultureInfo.InvariantCulture),
            Failure = failure,
            Pause = TimeSpan.FromSeconds(failure is null ? 0 : UnitFiles.RestartSeconds),
        };
    }

    /// <summary>Returns the record of the new process.</summary>
    /// <exception cref="ClusterException">systemd has not started it.</exception>
    public async Task<ProcessRecord> StartAsync(CancellationToken cancellationToken)
    {
        await new SystemdUnits(paths, host).UpdateAsync(spec, cancellationToken).ConfigureAwait(false);
        // Waits for the end of the previous run, which could cancel this start. An interruption must not leave the unit stopped.
        await StopAsync(CancellationToken.None).ConfigureAwait(false);
        var before = ReadRecord()?.Restarts;
        if (File.Exists(FailedFile)) File.Delete(FailedFile);
        await host.RunAsync(["start", "--no-block", Name], CancellationToken.None).ConfigureAwait(false);
        for (var begin = time.GetTimestamp(); time.GetElapsedTime(begin) < MaxStartTime;)
        {
            if (ReadRecord() is { } record && record.Restarts != before) return record;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }

        throw new ClusterException($"systemd has not started {spec.Name}; see `systemctl status {Name} {UnitFiles.Prepare}`");
    }

    /// <summary>Also cancels a pending restart. Does nothing if the unit is not installed.</summary>
    public Task StopAsync(CancellationToken cancellationToken) =>
        File.Exists(Path.Combine(host.Units, Name)) ? host.RunAsync(["stop", Name], cancellationToken) : Task.CompletedTask;

    public void Forget()
    {
        foreach (var file in ((string[])[StartedFile, FailedFile, TailFile]).Where(File.Exists)) File.Delete(file);
    }

    private static string[]? Words(string file) => RegularFiles.ReadEnd(file)?.Trim().Split(' ');
}
