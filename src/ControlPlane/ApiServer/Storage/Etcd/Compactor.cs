using System.Globalization;
using System.Text;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>
/// Compacts old revisions of the store after one interval, and earlier when the store grows fast: a user who changes a large object again
/// and again would otherwise fill it. Several servers coordinate through one key, as in Kubernetes: the server that updates it first
/// compacts to the revision recorded before.
/// </summary>
/// <param name="retention">Keeps revisions for longer than that, while the store has room.</param>
public sealed class Compactor(StoreClient client, TimeSpan interval, TimeSpan retention, TimeProvider time, ILogger log)
{
    private const string Key = "compact_rev_key";
    private static readonly TimeSpan SizeCheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>The mod revision of the key when this server last read or updated it.</summary>
    private long _keyRevision;

    /// <summary>The store's revision at that time: the next compaction keeps everything since.</summary>
    private long _nextRevision;

    private readonly CompactionPace _pace = new(interval, retention);

    /// <summary>Revisions before this one are older than an interval. Lists cannot be continued from them, even if they are kept.
    /// </summary>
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
                    if (_pace.IsDue(time.GetSteadyNow(), await client.SizeAsync(cancellationToken)))
                        await CompactAsync(cancellationToken);
                }
                catch (RpcException e)
                {
                    if (!StoreErrors.IsCompacted(e))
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
        bool hasTurn = await TryTakeTurnAsync(now, cancellationToken);
        long revision = Math.Min(_nextRevision, _pace.Retained);
        _nextRevision = now;
        if (!hasTurn || revision == 0) // another server compacts, or this one has just started
            return;
        await client.CompactAsync(revision, cancellationToken);
        StorageLog.Compacted(log, revision);
    }

    /// <summary>Whether this server should compact. If the store is full, the key cannot be updated, so every server does.</summary>
    private async Task<bool> TryTakeTurnAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            byte[] value = Encoding.UTF8.GetBytes(revision.ToString(CultureInfo.InvariantCulture));
            WriteResult update = await client.PutAsync(Key, _keyRevision, value, 0, cancellationToken);
            _keyRevision = update.Written ? update.Revision : update.Current?.ModRevision ?? 0;
            return update.Written;
        }
        catch (RpcException e) when (StoreErrors.IsFull(e))
        {
            return true;
        }
    }
}

/// <summary>Decides when to compact.</summary>
internal sealed class CompactionPace(TimeSpan interval, TimeSpan retention = default)
{
    /// <summary>Compaction starts when the store has grown by this fraction of the space that was free.</summary>
    private const int PartOfRoom = 8;

    /// <summary>The retention is given up when the store uses this fraction of its quota.</summary>
    private const int PartForRetention = 4;

    private readonly Queue<(DateTimeOffset Time, long Revision)> _recent = new();
    private long _beforeRetention;
    private bool _hasRoom;
    private DateTimeOffset _last = DateTimeOffset.MinValue;
    private long _smallest;
    private (DateTimeOffset Time, long Revision) _mark;
    private long _expired;

    /// <summary>A revision that the store had at least one interval ago, however often it was compacted since. Thread-safe.</summary>
    public long Expired => Volatile.Read(ref _expired);

    /// <summary>This revision and all later ones must be kept.</summary>
    public long Retained => _hasRoom ? _beforeRetention : long.MaxValue;

    /// <summary>Records the revision of the store when a compaction is due.</summary>
    public void Reached(long revision)
    {
        _recent.Enqueue((_last, revision));
        while (_recent.TryPeek(out var oldest) && _last - oldest.Time >= retention)
            _beforeRetention = _recent.Dequeue().Revision;
        if (_last - _mark.Time < interval)
            return;
        Volatile.Write(ref _expired, _mark.Revision);
        _mark = (_last, revision);
    }

    /// <summary>Must be called every few seconds. If it returns true, the caller compacts.</summary>
    public bool IsDue(DateTimeOffset now, StoreSize size)
    {
        _smallest = Math.Min(_smallest, size.Used);
        long room = size.ReportedQuota > 0 ? size.Quota - _smallest : size.Quota;
        if (now - _last < interval && size.Used - _smallest < room / PartOfRoom && !size.NeedsCompaction)
            return false;
        (_last, _smallest, _hasRoom) = (now, size.Used, size.Used < size.Quota / PartForRetention);
        return true;
    }
}
