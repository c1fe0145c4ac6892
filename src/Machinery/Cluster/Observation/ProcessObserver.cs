using System.Text;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Asks one process again and again for its health and metrics, so that one that hangs does not delay the others.</summary>
/// <param name="client">The administrator's. Only API servers ask for a certificate, so a worker needs none.</param>
internal sealed class ProcessObserver(ClusterProcess process, HttpClient http, KubeClient? client, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The kernel visits every page of a process to find its PSS.</summary>
    private static readonly TimeSpan MemoryInterval = TimeSpan.FromSeconds(5);
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ProcessReading _last = ProcessReading.None;
    private ProcessStat? _before;
    private (long? Bytes, long At) _memory;
    private long _beforeAt;

    /// <summary>Where a proxy serves its metrics, if they are wanted. On a machine, the console cannot ask other proxies.</summary>
    public Uri? ProxyMetrics { get; init; }

    public ProcessSpec Spec => process.Spec;

    /// <summary>Completes when the process has responded, or has had the time to.</summary>
    public Task FirstReading => _first.Task;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using var own = Connect();
        var isLate = false;
        while (true)
        {
            var reading = process.Find() is { IsPaused: false } ? await ReadAsync(own, cancellationToken) : ProcessReading.None;
            // On a busy machine a single response may take too long.
            if (!reading.IsLate || isLate)
            {
                _last = reading;
                _first.TrySetResult();
            }

            isLate = reading.IsLate;
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <summary>A client for this very API server; null for other processes.</summary>
    public KubeClient? Connect() => process.Spec.Kind is ProcessKind.ApiServer or ProcessKind.Host
        ? KubeClient.FromConfig(client!.Config with { Server = new Uri(process.Spec.Address) }, new KubeClientOptions
        {
            UserAgent = "mk-watch",
            Timeout = http.Timeout,
        })
        : null;

    /// <summary>The state of the process now, with what it last reported.</summary>
    /// <param name="faults">Those that `mk` has caused.</param>
    public ProcessStatus Read(IReadOnlyList<Fault> faults)
    {
        var (now, at) = (process.Find(), time.GetTimestamp());
        var cpu = StatusReader.CpuPercent(_before, now, time.GetElapsedTime(_beforeAt, at));
        if (now?.Pid != _before?.Pid || time.GetElapsedTime(_memory.At, at) >= MemoryInterval) _memory = (now?.ReadProportionalBytes(), at);
        (_before, _beforeAt) = (now, at);
        var reading = _last;
        return StatusReader.Describe(process, now, reading.Problem, faults, reading.Role, time.GetUtcNow()) with
        {
            CpuPercent = cpu,
            ProportionalBytes = _memory.Bytes,
            Numbers = now is { IsPaused: false } ? reading.Numbers : ProcessReading.None.Numbers,
        };
    }

    private async Task<ProcessReading> ReadAsync(KubeClient? own, CancellationToken cancellationToken)
    {
        var metrics = MetricsAsync(own, cancellationToken);
        var problem = await HealthProbe.CheckAsync(process.Spec, http, cancellationToken);
        return ProcessReading.Of(process.Spec.Kind, problem, await metrics);
    }

    /// <param name="own">The result of <see cref="Connect"/>.</param>
    public async Task<string?> MetricsAsync(KubeClient? own, CancellationToken cancellationToken)
    {
        try
        {
            if (own is not null)
            {
                var response = await own.Raw.SendAsync(HttpMethod.Get, "/metrics", default, null, "text/plain", cancellationToken);
                return (int)response.Status == 200 ? Encoding.UTF8.GetString(response.Body) : null;
            }

            if (process.Spec.Kind == ProcessKind.Proxy && ProxyMetrics is not null)
                return await http.GetStringAsync(ProxyMetrics, cancellationToken);
            return process.Spec.Kind is ProcessKind.Store or ProcessKind.Scheduler or ProcessKind.ControllerManager
                or ProcessKind.CloudControllerManager
                ? await http.GetStringAsync(new Uri(new Uri(process.Spec.HealthUrl!), "/metrics"), cancellationToken)
                : null;
        }
        catch (Exception e) when (e is HttpRequestException or IOException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }
}
