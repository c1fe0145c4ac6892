using System.Globalization;
using MiniKube.Machinery.Cluster.Processes.Disks;
using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Machinery.Cluster.Processes.Supervisors;

/// <summary>Runs a process detached, in a session of its own, with a log file and a record of its pid in the state folder. The shell of
/// <c>keeper.sh</c> waits for its end, and limits the size of its log.</summary>
internal sealed class ShellSupervisor(ClusterProcess process, ClusterPaths paths, TimeProvider time) : ISupervisor
{
    private static readonly string Keeper = ShellScripts.Inline("keeper.sh");

    /// <summary>The words that run the command after them on the node of the process.</summary>
    public string[] EnterNode
    {
        get => field
            ?? (Spec.NetworkNamespace is { } ns ? ["nsenter", .. NodeMounts.Enter(ns), .. NodeMounts.WithHostName(Spec.RunsOn)] : []);
        init;
    }

    /// <inheritdoc cref="ProcessRecord.PidNamespace"/>
    public string? PidNamespace { get; init; }

    private ProcessSpec Spec => process.Spec;

    public ProcessRecord? ReadRecord() => ProcessRecord.Load(process.RecordFile);

    public Task StartAsync(CancellationToken cancellationToken) => LaunchAsync(null, cancellationToken);

    public Task RestartAsync(ProcessRecord failed, CancellationToken cancellationToken) => LaunchAsync(failed, cancellationToken);

    public Task<bool> StopAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken) =>
        process.EndWithoutRestartAsync(grace, signal, cancellationToken);

    private async Task LaunchAsync(ProcessRecord? failed, CancellationToken cancellationToken)
    {
        // Not cancelled after this: a process without a record could not be found again.
        cancellationToken.ThrowIfCancellationRequested();
        process.RequireData();
        ProgramForm.Current.Provide(paths.Binaries);
        Directory.CreateDirectory(Path.GetDirectoryName(Spec.LogFile)!);
        var scope = Spec.IsUnprivileged ? [] : LoginScope.Leave(Path.Exists);
        List<string> command = ["--fork", .. scope, "/bin/sh", "-c", Keeper, "keeper", Spec.LogFile, process.StoppedFile,
            paths.Binary("mk"), paths.Root, process.Name, process.RecordFile, ProcessLimits.Log.Max.ToString(CultureInfo.InvariantCulture),
            .. EnterNode];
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

        if (stat is null && failed is null)
            throw new ClusterException($"{process.Name} ended immediately after its start; see {Spec.LogFile}");
    }

    private void Register(int pid, ProcessStat? stat, ProcessRecord? failed)
    {
        NodeCgroup.Join(Spec, pid);
        if (!Spec.IsUnprivileged) DiskThrottle.Join(process.Name, pid);
        new ProcessRecord
        {
            Pid = pid,
            StartTicks = stat?.StartTicks ?? 0,
            BootId = ProcessFinder.BootId,
            PidNamespace = PidNamespace,
            StartedAt = time.GetUtcNow(),
            Restarts = process.ReadRecord() is { } before ? before.Restarts + 1 : 0,
            Failure = failed?.Failure,
            Pause = failed?.Pause ?? TimeSpan.Zero,
        }.Save(process.RecordFile);
    }
}
