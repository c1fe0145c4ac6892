using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Reads the status of every process from /proc, its health endpoint, the store's metrics and the Leases.</summary>
internal sealed class StatusReader(LocalCluster cluster, TimeProvider time) : IDisposable
{
    /// <summary>Long enough for a machine that is busy starting a cluster. Paused processes are recognized without asking them.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    private readonly IReadOnlyList<Fault> _faults = cluster.Faults.Read();

    private readonly HttpClient _http = HealthProbe.CreateClient(Timeout);

    /// <param name="sample">How long to measure the CPU usage; zero to leave it out.</param>
    public async Task<IReadOnlyList<ProcessStatus>> ReadAsync(TimeSpan sample, CancellationToken cancellationToken)
    {
        var before = cluster.Processes.Select(p => p.Find()).ToList();
        var begin = time.GetTimestamp();
        var reading = new RoleReader(cluster, _http).ReadAsync(cancellationToken);
        var problems =
            await Task.WhenAll(cluster.Processes.Select((p, i) => ProblemAsync(p.Spec, before[i], cancellationToken))).ConfigureAwait(
                false);
        var readings = await reading.ConfigureAwait(false);
        if (sample - time.GetElapsedTime(begin) is { Ticks: > 0 } rest)
            await Task.Delay(rest, time, cancellationToken).ConfigureAwait(false);
        var span = sample > TimeSpan.Zero ? time.GetElapsedTime(begin) : TimeSpan.Zero;
        return [.. cluster.Processes.Select((p, i) =>
        {
            var now = p.Find();
            var reported = readings.GetValueOrDefault(p.Name, ProcessReading.None);
            return Describe(p, now, problems[i], _faults, reported.Role, time.GetUtcNow()) with
            {
                CpuPercent = CpuPercent(before[i], now, span),
                ProportionalBytes = now?.ReadProportionalBytes(),
                Numbers = reported.Numbers,
                Machine = cluster.Plan.MachineName,
            };
        })];
    }

    public void Dispose() => _http.Dispose();

    /// <param name="now">Null if it is not running.</param>
    /// <param name="problem">Why it is not healthy; null if it is.</param>
    internal static ProcessStatus Describe(ClusterProcess process, ProcessStat? now, string? problem, IReadOnlyList<Fault> faults,
        string role, DateTimeOffset at) => now is null ? Ended(process)
            : Running(process, now, Reasons(process, now, problem, faults), role, at)
                with
            { Faults = [.. faults.Where(f => f.AffectedName(process.Spec) is not null)] };

    /// <summary>Percent of one core; null if it is not the same process, or there was no time in between.</summary>
    internal static double? CpuPercent(ProcessStat? before, ProcessStat? now, TimeSpan span) =>
        span > TimeSpan.Zero && now is not null && before?.Pid == now.Pid
            ? (now.CpuTicks - before.CpuTicks) * 100.0 / ProcessStat.TicksPerSecond / span.TotalSeconds
            : null;

    private static ProcessStatus Ended(ClusterProcess process)
    {
        var record = process.ReadRecord();
        var failed = record?.Failure is not null && !process.IsStopped;
        return new ProcessStatus
        {
            Process = process.Spec,
            State = record is null ? "absent" : process.IsStopped ? "stopped" : "failed",
            StateSince = process.StoppedAt,
            Restarts = record?.Restarts ?? 0,
            Reason = failed
                ? $"{record!.Failure}; restarting within {record.Pause.TotalSeconds:0}s"
                : record is not null && process is { Spec.StaticPod: { } pod, IsStopped: false }
                    ? $"not running; see `mk logs {process.Name}`, and the manifest {pod.Name}.yaml on {ClusterNetwork.NodeName(pod.Node)}"
                : process.Container is { Pid: null } container ? container.NotRunning
                : $"not running; start it with `mk start {process.Name}`",
        };
    }

    private static ProcessStatus Running(ClusterProcess process, ProcessStat now, IEnumerable<string> reasons, string role,
        DateTimeOffset at)
    {
        var record = process.ReadRecord();
        return new ProcessStatus
        {
            Process = process.Spec,
            Pid = now.Pid,
            State = now.IsPaused ? "paused" : "running",
            StateSince = now.IsPaused ? process.PausedAt : null,
            Uptime = at - record?.StartedAt,
            Restarts = record?.Restarts ?? 0,
            LastFailure = record?.Failure ?? "",
            ResidentBytes = now.ResidentBytes,
            Role = now.IsPaused ? "" : role,
            Reason = string.Join("; ", reasons),
        };
    }

    /// <summary>Whether this program cannot reach the process either, because it is on a node that is cut off, or because this
    /// program may be the agent of its machine.</summary>
    private bool IsCutOff(ProcessSpec process) => cluster.Plan.NodeOf(process) > 0 && _faults.Any(f =>
        f is { Kind: FaultKind.Cut, From: null, IsMachine: false }
        && (f.Target == process.Name || f.Target == ClusterNetwork.NodeName(process.RunsOn)));

    private static IEnumerable<string> Reasons(ClusterProcess process, ProcessStat now, string? problem, IReadOnlyList<Fault> faults)
    {
        if (now.IsPaused) yield return $"paused; continue it with `mk resume {process.Name}`";
        foreach (var fault in faults)
            if (fault.AffectedName(process.Spec) is { } name) yield return fault.Describe(name);
        if (problem is not null) yield return problem;
    }

    private async Task<string?> ProblemAsync(ProcessSpec process, ProcessStat? stat, CancellationToken cancellationToken) =>
        stat is { IsPaused: false } && !IsCutOff(process)
            ? await HealthProbe.CheckAsync(process, _http, cancellationToken).ConfigureAwait(false)
            : null;
}
