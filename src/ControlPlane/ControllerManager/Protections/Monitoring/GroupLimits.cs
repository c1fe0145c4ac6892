using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;

/// <summary>What the monitors of all resources of one aggregated API group may use together.</summary>
/// <param name="held">For the objects that exist.</param>
/// <param name="arriving">For the lists that are not complete yet.</param>
internal sealed class GroupLimits(MetadataBudget held, MetadataBudget arriving, TimeProvider time, ILogger log) : IMetadataLimits
{
    private const int LongestUid = 128;

    private static readonly Limit ObjectSize = new("aggregated-object-metadata", 64 * 1024, "bytes")
    {
        IsForTenants = true,
        Rule = "The metadata of one aggregated object in the controller manager: about 80 owners. A larger object is counted and logged, "
            + "but not garbage-collected, and orphaning deletions of its owners do not end.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit NameLength = new("aggregated-object-name", 1024, "characters")
    {
        IsForTenants = true,
        Amount = "1,024 characters, or 128 for a uid",
        Rule = "The name of an aggregated object in the controller manager, and the names and uids of its owners. The object is counted "
            + "and logged, but not garbage-collected, and its own deletion needs `--cascade=background`. If its own uid or namespace is "
            + "too long, the resource is not watched for 5 minutes.",
        InKubernetes = "No limit.",
    };

    private readonly KeyedRate<bool> _messages = ResponseLimits.NewLogRate(time);

    public MetadataBudget Held => held;

    public MetadataBudget Arriving => arriving;

    /// <summary>Runs one monitor at a time, and returns the thread to the pool after each event or read. Monitors that decode large
    /// responses or wait for a controller's lock would otherwise occupy the threads of all controllers.</summary>
    public TaskScheduler Events { get; } =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, maxConcurrencyLevel: 1, maxItemsPerTask: 1).ExclusiveScheduler;

    /// <summary>UIDs and names need a limit because they are kept after their objects are deleted.</summary>
    public static bool HasLongNames(PartialObject item) => IsLong(item.Uid, item.Namespace) || HasLongNamesFromUser(item);

    public static string RefuseLongNames() => NameLength.Refuse("an object or its owner has a uid or a name that is too long");

    /// <summary>Users choose the name, the owners and the finalizers of an object, and one object must not pause the monitor for everyone.
    /// An object that loses them is still counted, but not collected.</summary>
    public static PartialObject Reduce(PartialObject item) => ExceededBy(item) is null
        ? item
        : new(item.Resource, item.Metadata with
        {
            Name = IsLong("", item.Name) ? "" : item.Name,
            OwnerReferences = [],
            Finalizers = [.. item.Finalizers.Intersect([OwnershipGraph.OrphanFinalizer, OwnershipGraph.ForegroundFinalizer])],
        });

    public (ResourceClient<PartialObject> Objects, Action EndList) Apply(ResourceClient<PartialObject> objects)
    {
        var (resource, listed) = (objects.Type.GroupResource.ToString(), 0L);
        var reduced = objects.Keeping(ReduceAndLog).KeepingUnreadable(o => LogReduced(resource, o.Key, o.Reason));
        return (MetadataBudget.Measured(reduced, Arrived), EndList);

        PartialObject ReduceAndLog(PartialObject item)
        {
            if (ExceededBy(item) is not { } limit) return item;
            LogReduced(resource, item.Key, limit.Refuse("its name, owner references or finalizers are too long"));
            return Reduce(item);
        }

        void Arrived(PartialObject? item, long bytes)
        {
            arriving.Take(bytes);
            listed += bytes;
        }

        void EndList()
        {
            arriving.Take(-listed);
            listed = 0;
        }
    }

    int IMetadataLimits.Hold(PartialObject item, int held)
    {
        if (HasLongNames(item)) throw new TooMuchMetadataException(RefuseLongNames());
        var bytes = (int)MetadataBudget.SizeOf(item);
        Held.Take(bytes - held);
        return bytes;
    }

    public void Release(long bytes) => held.Take(-bytes);

    private static Limit? ExceededBy(PartialObject item) =>
        HasLongNamesFromUser(item) ? NameLength : MetadataBudget.SizeOf(item) > ObjectSize.Max ? ObjectSize : null;

    private static bool HasLongNamesFromUser(PartialObject item) =>
        IsLong("", item.Name) || item.Owners.Any(o => IsLong(o.Uid, o.ApiVersion, o.Kind, o.Name));

    private static bool IsLong(string uid, params string[] names) =>
        uid.Length > LongestUid || names.Any(name => name.Length > NameLength.Max);

    private void LogReduced(string resource, string key, string reason)
    {
        if (_messages.TryTake(true)) log.ObjectReduced(resource, LongText.Shorten(key, 200), LongText.Shorten(reason, 200));
    }
}
