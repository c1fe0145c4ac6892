using System.Threading.Channels;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage.Registry;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>
/// Keeps one client from filling the store, which would then refuse the writes of all. When space gets short, those who add most are
/// refused first. Like the limits on requests, this applies to each server separately. Administrators are not limited.
/// </summary>
public sealed class StoreSpace(StoreClient client, CacheSet caches, TimeProvider time)
{
    /// <summary>When the store is nearly full, the free space must be at least this many times the size of a write.</summary>
    private const long SpareWrites = 1000;

    /// <summary>Enough for a Lease. Such writes are left to the store, because the quota in a flag may be too low.</summary>
    private const int SmallWrite = 2048;

    /// <summary>Enough for the first status of a usual pod.</summary>
    private const int SmallGrowth = 4096;

    /// <summary>Every user can add this fraction of the quota to each namespace, whatever others have added.</summary>
    private const int LeastPart = 8192;

    /// <summary>The store is measured early when this server has written this fraction of the free space, or the minimum.</summary>
    private const int PartBetweenMeasurements = 32;
    private const int LeastBetweenMeasurements = 64 << 10;
    private const double MiB = 1 << 20;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);

    /// <summary>Null while there is plenty of space, if the quota is unknown, and while the store itself refuses writes.</summary>
    private volatile Usage? _usage;
    private volatile GrowthLedger _ledger = new(time);
    private long _bytesUntilDue;

    /// <param name="Objects">The size of all objects, without their history.</param>
    private sealed record Usage(StoreSize Size, long Objects)
    {
        public bool IsShort => Objects >= Size.Quota / 2;
    }

    /// <summary>Measures the store until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using ITimer timer = time.CreateTimer(_ => _due.Writer.TryWrite(true), null, Interval, Interval);
        while (await _due.Reader.ReadAsync(cancellationToken))
        {
            try
            {
                Update(await client.SizeAsync(cancellationToken));
            }
            catch (RpcException)
            {
                // The last measurement stays in force. Writes and health checks report the failure.
            }
        }
    }

    /// <summary>Once objects take half of the quota, users share the room up to three quarters. See <see cref="GrowthLedger"/>.</summary>
    /// <exception cref="StatusException">403.</exception>
    public void CheckGrowth(RequestContext c, ApiObject obj, ApiObject? old)
    {
        if (_usage is not (var size, var objects) { IsShort: true } || c.DryRun || c.User.InGroup(UserInfo.Masters))
            return;
        int growth = obj.Json.Length - (old?.Json.Length ?? 0);
        var account = new GrowthAccount(RequestShares.KeyOf(c.User), obj.Metadata.Namespace, old is not null && growth <= SmallGrowth);
        if (growth <= 0 || _ledger.TryAdd(account, (caches.For(c.Resource).Folder, obj.Metadata.Name, obj.Json.Length), growth,
            (Room: (size.Quota / 4 * 3) - objects, Least: size.Quota / LeastPart)))
            return;
        throw ApiErrors.Forbidden(DocumentRules.Name(c.Resource), obj.Metadata.Name,
            $"the store is short of space: objects take {objects / MiB:0} MiB of its {size.Quota / MiB:0} MiB, "
            + $"and user \"{c.User.Name}\" cannot add {growth} more bytes here until objects are deleted");
    }

    /// <summary>Every write adds to the history. Large ones have to wait for a compaction, so that there is room for small ones.</summary>
    /// <exception cref="StatusException">429.</exception>
    public void Take(UserInfo user, int bytes)
    {
        if (_usage?.Size is { IsNearlyFull: true } size && bytes > Math.Max(SmallWrite, size.Free / SpareWrites)
            && !user.InGroup(UserInfo.Masters))
        {
            throw ApiErrors.TooManyRequests($"the store is nearly full: {size.Free / MiB:0} MiB of its {size.Quota / MiB:0} MiB are free, "
                + $"so a write of {bytes} bytes has to wait until it has been compacted or defragmented", Interval.Seconds);
        }
        if (Interlocked.Add(ref _bytesUntilDue, -bytes) < 0)
            _due.Writer.TryWrite(true);
    }

    internal void Update(StoreSize size)
    {
        Volatile.Write(ref _bytesUntilDue, Math.Max(size.Free / PartBetweenMeasurements, LeastBetweenMeasurements));
        Usage? usage = size.Free <= size.Quota / 2 ? Count(size) : null;
        _usage = size.IsFull ? null : usage;
        if (usage is not { IsShort: true })
            _ledger = new GrowthLedger(time);
    }

    /// <summary>While a cache is not loaded, everything in the store is assumed to be objects.</summary>
    private Usage Count(StoreSize size)
    {
        var folders = caches.All.GroupBy(c => c.Folder)
            .ToDictionary(same => same.Key, same => same.Select(c => c.Objects).FirstOrDefault(o => o is not null));
        _ledger.Settle((folder, ns, name) => folders.TryGetValue(folder, out SortedObjects? objects) && objects is null
            ? int.MaxValue
            : objects?.Find(StoredObject.KeyOf(ns, name))?.Size ?? 0);
        return new Usage(size, folders.ContainsValue(null)
            ? size.Used
            : folders.Sum(folder => folder.Value!.Range().Sum(o => (long)folder.Key.Length + o.Key.Length + o.Size)));
    }
}
