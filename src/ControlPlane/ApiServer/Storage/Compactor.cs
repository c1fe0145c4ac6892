using System.Globalization;
using System.Text;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>
/// Compacts old revisions of the store after one interval, and earlier when the store grows fast: a user who changes a large object again
/// and again would otherwise fill it. Several servers coordinate through one key, as in Kubernetes: the server that updates it first
/// compacts to the revision recorded before.
/// </summary>
public sealed class Compactor(StoreClient client, TimeSpan interval, TimeProvider time, ILogger log)
{
    private const string Key = "compact_rev_key";
    private static readonly TimeSpan SizeCheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>The mod revision of the key when this server last read or updated it.</summary>
    private long _keyRevision;

    /// <summary>The store's revision at that time: the next compaction keeps everything since.</summary>
    private long _nextRevision;

    private readonly CompactionPace _pace = new(interval);

    /// <summary>Revisions before this one are older than an interval, and compacted by this server or another. Caches may still have
    /// them.</summary>
    public long Expired => _pace.Expired;

    /// <summary>Runs until cancelled; returns at once if the interval is 0.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (interval <= TimeSpan.Zero)
            return;
        using var timer = new PeriodicTimer(interval < SizeCheckInterval ? interval : SizeCheckInterval, time);
        try
        {
            do
            {
                try
                {
                    if (_pace.IsDue(time.GetUtcNow(), await client.SizeAsync(cancellationToken)))
                        await CompactAsync(cancellationToken);
                }
                catch (RpcException e)
                {
                    StorageLog.CompactionFailed(log, StoreErrors.Reason(e));
                }
            }
            while (await timer.WaitForNextTickAsync(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            // The server is stopping.
        }
    }

    private async Task CompactAsync(CancellationToken cancellationToken)
    {
        long now = await client.CurrentRevisionAsync(cancellationToken);
        _pace.Reached(now);
        byte[] value = Encoding.UTF8.GetBytes(now.ToString(CultureInfo.InvariantCulture));
        WriteResult update = await client.PutAsync(Key, _keyRevision, value, 0, cancellationToken);
        long revision = _nextRevision;
        // Kept even if the compaction fails: otherwise this server would take its own update for that of another one.
        (_keyRevision, _nextRevision) = (update.Written ? update.Revision : update.Current?.ModRevision ?? 0, now);
        if (!update.Written || revision == 0) // another server compacts, or this one has just started
            return;
        await client.CompactAsync(revision, cancellationToken);
        StorageLog.Compacted(log, revision);
    }
}

/// <summary>Decides when to compact.</summary>
internal sealed class CompactionPace(TimeSpan interval)
{
    /// <summary>Compaction starts when the store has grown by this fraction of its quota.</summary>
    private const int PartOfQuota = 8;
    private DateTimeOffset _last = DateTimeOffset.MinValue;
    private long _smallest;
    private (DateTimeOffset Time, long Revision) _mark;
    private long _expired;

    /// <summary>A revision that the store had at least one interval ago, however often it was compacted since. Thread-safe.</summary>
    public long Expired => Volatile.Read(ref _expired);

    /// <summary>Records the revision of the store when a compaction is due.</summary>
    public void Reached(long revision)
    {
        if (_last - _mark.Time < interval)
            return;
        Volatile.Write(ref _expired, _mark.Revision);
        _mark = (_last, revision);
    }

    /// <summary>Must be called every few seconds. If it returns true, the caller compacts.</summary>
    public bool IsDue(DateTimeOffset now, StoreSize size)
    {
        _smallest = Math.Min(_smallest, size.Used);
        if (now - _last < interval && size.Used - _smallest < size.Quota / PartOfQuota)
            return false;
        (_last, _smallest) = (now, size.Used);
        return true;
    }
}
