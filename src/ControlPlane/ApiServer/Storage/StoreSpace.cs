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
/// Keeps one client from filling the store, which would then refuse the writes of all. When space gets short, those who need most are
/// refused first. Everything is derived from the store's size and the caches. Administrators are not limited.
/// </summary>
public sealed class StoreSpace(StoreClient client, CacheSet caches, TimeProvider time)
{
    /// <summary>When the store is nearly full, the free space must be at least this many times the size of a write.</summary>
    private const long SpareWrites = 1000;

    /// <summary>Enough for a Lease. Such writes are left to the store, because the quota in a flag may be too low.</summary>
    private const int SmallWrite = 2048;

    /// <summary>The store is measured early when this server has written this fraction of the free space, or the minimum.</summary>
    private const int PartBetweenMeasurements = 32;
    private const int LeastBetweenMeasurements = 64 << 10;
    private const double MiB = 1 << 20;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);

    /// <summary>Null while there is plenty of space, if the quota is unknown, and while the store itself refuses writes.</summary>
    private volatile Usage? _usage;
    private long _bytesUntilDue;

    /// <param name="Objects">The size of all objects, without their history.</param>
    /// <param name="Shares">The same, by <see cref="ShareOf"/>.</param>
    private sealed record Usage(StoreSize Size, long Objects, Dictionary<(string Type, string Name), long> Shares);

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

    /// <summary>Once objects take half of the quota, a share can grow to (3/4 of the quota - all objects) / 2.</summary>
    /// <exception cref="StatusException">403.</exception>
    public void CheckGrowth(RequestContext c, ApiObject obj, ApiObject? old)
    {
        if (_usage is not var (size, objects, shares) || objects < size.Quota / 2 || c.User.InGroup(UserInfo.Masters))
            return;
        var share = ShareOf(c.Resource, obj.Metadata.Namespace);
        long used = shares.GetValueOrDefault(share);
        long allowed = ((size.Quota / 4 * 3) - objects) / 2;
        if ((MayBeEviction(c) ? 0 : used) < allowed || (old is not null && (IsReport(c) || SizeOf(obj) <= SizeOf(old))))
            return;
        throw ApiErrors.Forbidden(DocumentRules.Name(c.Resource), obj.Metadata.Name,
            $"the store is short of space: objects take {objects / MiB:0} MiB of its {size.Quota / MiB:0} MiB, and {used / MiB:0} MiB "
            + $"of them belong to the {share.Type} \"{share.Name}\", which cannot grow until objects are deleted");

        static int SizeOf(ApiObject o) => ObjectCodec.ToBytes(o.Document).Length;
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
        _usage = size.Free <= size.Quota / 2 && !size.IsFull ? Count(size) : null;
    }

    private Usage Count(StoreSize size)
    {
        var shares = new Dictionary<(string, string), long>();
        foreach (KindCache cache in caches.All.Where(c => c.IsLoaded).DistinctBy(c => c.Folder))
            foreach (StoredObject obj in cache.Objects)
            {
                var share = ShareOf(cache.Resource, obj.Namespace);
                shares[share] = shares.GetValueOrDefault(share) + cache.Folder.Length + obj.Key.Length + obj.Size;
            }
        return new Usage(size, shares.Values.Sum(), shares);
    }

    /// <summary>Events do not count towards their namespace, because every node can write them in all namespaces.</summary>
    private static (string Type, string Name) ShareOf(ResourceDescriptor resource, string ns) =>
        resource is { Namespaced: true, TimeToLive: null } ? ("namespace", ns) : ("resource", resource.Resource);

    /// <summary>Without these updates, leaders and nodes would be lost, and pods could neither start nor end.</summary>
    private static bool IsReport(RequestContext c) =>
        RequestShares.IsComponent(c.User) && (c.Subresource is "status" or "binding" || c.Resource.Group == "coordination.k8s.io");

    /// <summary>An eviction adds to the status of a pod and of its disruption budget, in the name of whoever asks for it.</summary>
    private static bool MayBeEviction(RequestContext c) =>
        c is { Subresource: "status", Resource: { IsCustom: false, Resource: "pods" or "poddisruptionbudgets" } };
}
