using System.Threading.Channels;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Writes;

/// <summary>
/// Prevents one client from filling the store, which would block writes for everyone. When space runs low, the users who add the most are
/// rejected first. Like the limits on requests, this applies to each server separately. Administrators are exempt.
/// </summary>
public sealed class StoreSpace(StoreClient client, CacheSet caches, TimeProvider time) : IPutGuard
{
    public static readonly Limit Growth = new("store-growth-per-user", 0, "bytes")
    {
        Amount = "a share of the remaining space",
        Rule = "What a user can add once objects use half of the store's quota: see docs/operate/store-space.md. More"
            + " gets 403. Administrators are exempt.",
        InKubernetes = "All writes are accepted until the store is full, and then none.",
    };

    public static readonly Limit LargeWrites = new("writes-to-a-nearly-full-store", SmallWrite, "bytes")
    {
        Amount = "a thousandth of the free space, or 2 KiB",
        Rule = "A write while the store is seven eighths full. A larger one gets 429 until the store has been compacted. "
            + "Administrators are exempt.",
        InKubernetes = "All writes are accepted until the store is full, and then none.",
    };

    /// <summary>When the store is nearly full, the free space must be at least this many times the size of a write.</summary>
    private const long SpareWrites = 1000;

    /// <summary>Enough for a Lease. Such writes are left to the store, because the quota in a flag may be too low.</summary>
    private const int SmallWrite = 2048;

    /// <summary>The maximum growth of a small update, in bytes. Fits the initial status of a typical pod.</summary>
    private const int SmallGrowth = 4096;

    /// <summary>Every user can add this fraction of the quota to each namespace, regardless of what others have added.</summary>
    private const int MinimumShareDivisor = 8192;

    /// <summary>The store is measured early when this server has written this fraction of the free space, or the minimum.</summary>
    private const int PartBetweenMeasurements = 32;
    private const int MinimumBetweenMeasurements = 64 << 10;
    private const double MiB = 1 << 20;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);

    /// <summary>Null while there is plenty of space, if the quota is unknown, and while the store itself refuses writes.</summary>
    private volatile Usage? _usage;
    private volatile GrowthLedger _ledger = new(time);
    private long _bytesUntilDue;

    /// <summary>The last known size of each folder. Null until a measurement finds all caches loaded.</summary>
    private Dictionary<string, long>? _folderSizes;

    /// <param name="Objects">The size of all objects, without their history.</param>
    /// <param name="IsEstimate">Whether any cache was not loaded.</param>
    private sealed record Usage(StoreSize Size, long Objects, bool IsEstimate)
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

    /// <summary>Limits each user to a share of the space once objects use half of the quota. See <see cref="GrowthLedger"/>.</summary>
    /// <exception cref="StatusException">403, or 429 while the usage is an estimate.</exception>
    public void CheckGrowth(RequestContext c, ApiObject obj, ApiObject? old)
    {
        if (_usage is not (var size, var objects, var isEstimate) { IsShort: true } || c.DryRun || c.User.InGroup(UserInfo.Masters))
            return;
        int growth = obj.Json.Length - (old?.Json.Length ?? 0);
        GrowthKind kind = KindOf(c.Resource, isSmallUpdate: old is not null && growth <= SmallGrowth);
        if (growth <= 0 || (kind == GrowthKind.SmallUpdate && Callers.IsControlPlane(c.User)))
            return;
        var account = new GrowthAccount(Callers.KeyOf(c.User), obj.Metadata.Namespace, kind);
        if (_ledger.TryAdd(account, (caches.For(c.Resource).Folder, obj.Metadata.Name, obj.Json.Length), growth,
            (Room: (size.Quota / 4 * 3) - objects, Minimum: size.Quota / MinimumShareDivisor)))
            return;
        if (isEstimate)
            throw ApiErrors.TooManyRequests(
                Growth.Refuse("the store may be short of space, and its objects are still being counted"), Interval.Seconds);
        throw ApiErrors.Forbidden(DocumentRules.Name(c.Resource), obj.Metadata.Name, Growth.Refuse(
            $"the store is short of space: objects take {objects / MiB:0} MiB of its {size.Quota / MiB:0} MiB, "
            + $"and user \"{c.User.Name}\" cannot add {growth} more bytes here until objects are deleted"));
    }

    /// <summary>Every write adds to the history. Large ones have to wait for a compaction, so that there is room for small ones.</summary>
    /// <exception cref="StatusException">429.</exception>
    public void Take(UserInfo user, int bytes)
    {
        if (_usage?.Size is { IsNearlyFull: true } size && bytes > Math.Max(SmallWrite, size.Free / SpareWrites)
            && !user.InGroup(UserInfo.Masters))
        {
            throw ApiErrors.TooManyRequests(LargeWrites.Refuse(
                $"the store is nearly full: {size.Free / MiB:0} MiB of its {size.Quota / MiB:0} MiB are free, "
                + $"so a write of {bytes} bytes has to wait until it has been compacted or defragmented"), Interval.Seconds);
        }
        if (Interlocked.Add(ref _bytesUntilDue, -bytes) < 0)
            _due.Writer.TryWrite(true);
    }

    void IPutGuard.BeforePut(RequestContext c, int bytes) => Take(c.User, bytes);

    internal void Update(StoreSize size)
    {
        Volatile.Write(ref _bytesUntilDue, Math.Max(size.Free / PartBetweenMeasurements, MinimumBetweenMeasurements));
        Usage? usage = size.Free <= size.Quota / 2 ? Count(size) : null;
        _usage = size.IsFull ? null : usage;
        if (usage is null)
            _folderSizes = null;
        if (usage is not { IsShort: true })
            _ledger = new GrowthLedger(time);
    }

    private static GrowthKind KindOf(ResourceDescriptor resource, bool isSmallUpdate) => resource switch
    {
        { Group: "" or "events.k8s.io", Resource: "events" } => GrowthKind.Event,
        _ => isSmallUpdate ? GrowthKind.SmallUpdate : GrowthKind.General,
    };

    /// <summary>A folder whose cache is not loaded keeps its last known size, and a new one counts as empty. Until the first complete
    /// count, the size of the whole store is used instead.</summary>
    private Usage Count(StoreSize size)
    {
        var folders = caches.All.GroupBy(c => c.Folder)
            .ToDictionary(same => same.Key, same => same.Select(c => c.Objects).FirstOrDefault(o => o is not null));
        _ledger.Settle((folder, ns, name) => folders.TryGetValue(folder, out SortedObjects? objects) && objects is null
            ? int.MaxValue
            : objects?.Find(StoredObject.KeyOf(ns, name))?.Size ?? 0);
        bool isEstimate = folders.ContainsValue(null);
        if (isEstimate && _folderSizes is null)
            return new Usage(size, size.Used, isEstimate);
        _folderSizes = folders.ToDictionary(f => f.Key,
            f => f.Value?.Range().Sum(o => (long)f.Key.Length + o.Key.Length + o.Size) ?? _folderSizes?.GetValueOrDefault(f.Key) ?? 0);
        return new Usage(size, _folderSizes.Values.Sum(), isEstimate);
    }
}
