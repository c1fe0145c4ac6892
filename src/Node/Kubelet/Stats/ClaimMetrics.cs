using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>The metrics <c>kubelet_volume_stats_*</c>. A scrape never waits for a volume: claims are measured in the background, once a
/// minute as in Kubernetes, and also soon after a mount or a scrape.</summary>
public sealed class ClaimMetrics(Func<IReadOnlyList<VolumeRecord>> volumes, IDiskWalks<ClaimMetrics.Sample> walks, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5), MaxAge = TimeSpan.FromMinutes(1);

    private static readonly (string Name, string Help, Func<FsStats, long> Read)[] Series =
    [
        ("capacity_bytes", "Size of the volume.", s => s.CapacityBytes),
        ("available_bytes", "Free bytes of the volume.", s => s.AvailableBytes),
        ("used_bytes", "Used bytes of the volume.", s => s.UsedBytes),
        ("inodes", "Inodes that the volume can have.", s => s.Inodes),
        ("inodes_free", "Free inodes of the volume.", s => s.InodesFree),
        ("inodes_used", "Used inodes of the volume.", s => s.InodesUsed),
    ];

    private volatile IReadOnlyDictionary<string, Sample> _samples = new Dictionary<string, Sample>();
    private bool _wasScraped;

    public void AddTo(MetricRegistry registry)
    {
        foreach (var (name, help, read) in Series)
            registry.Collect($"kubelet_volume_stats_{name}", help, ["namespace", "persistentvolumeclaim"], () =>
            {
                Volatile.Write(ref _wasScraped, true);
                return _samples.Where(s => s.Value.Stats is not null).Select(s => (s.Key.Split('/', 2), (double)read(s.Value.Stats!)));
            });
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) await MeasureAsync(cancellationToken);
    }

    public async Task MeasureAsync(CancellationToken cancellationToken)
    {
        var claims = volumes().Where(r => r is { Mounted: not null, Source.Persistent.Spec.ClaimRef: not null }).DistinctBy(KeyOf).ToList();
        var wasScraped = Interlocked.Exchange(ref _wasScraped, false);
        var due = claims.Where(r => wasScraped || !_samples.TryGetValue(KeyOf(r), out var last) || time.GetElapsedTime(last.At) >= MaxAge);
        walks.KeepOnly(claims.Select(KeyOf));
        _samples = await walks.MeasureAsync([.. due.Select(r => (r.Namespace, KeyOf(r), Walk(r)))], cancellationToken);
    }

    private static string KeyOf(VolumeRecord record)
    {
        var claim = record.Source.Persistent!.Spec!.ClaimRef!;
        return $"{claim.Namespace}/{claim.Name}";
    }

    private Func<CancellationToken, Sample> Walk(VolumeRecord record) =>
        token => new Sample(PodStorage.MeasureVolume(record, new Time(time.GetUtcNow()), token), time.GetTimestamp());

    /// <param name="Stats">Null if the volume has none.</param>
    public sealed record Sample(FsStats? Stats, long At);
}
