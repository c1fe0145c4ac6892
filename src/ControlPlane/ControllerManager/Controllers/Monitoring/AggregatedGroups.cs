using System.Collections.Concurrent;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;

/// <summary>What the monitors of all resources of one aggregated API group may use together.</summary>
/// <param name="Held">For the objects that exist.</param>
/// <param name="Arriving">For the lists that are not complete yet.</param>
internal sealed record GroupLimits(MetadataBudget Held, MetadataBudget Arriving)
{
    public const string LongNames = "an object or its owner has a uid or a name that is too long";

    /// <summary>Each resource needs a buffer and one of the controller's limited watches.</summary>
    public const int Resources = 50;

    /// <summary>The maximum memory for one object, in bytes. This allows about 80 owners.</summary>
    private const int LargestObject = 64 * 1024;

    /// <summary>For the log messages about objects whose owners are not kept.</summary>
    public Machinery.Limits.KeyedRate<bool> Messages { get; } = ResponseLimits.NewLogRate(TimeProvider.System);

    /// <summary>Runs one monitor at a time, and returns the thread to the pool after each event or read. Monitors that decode large
    /// responses or wait for a controller's lock would otherwise occupy the threads of all controllers.</summary>
    public TaskScheduler Events { get; } =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, maxConcurrencyLevel: 1, maxItemsPerTask: 1).ExclusiveScheduler;

    /// <summary>UIDs and names need a limit because they are kept after their objects are deleted.</summary>
    public static bool HasLongNames(PartialObject item) => IsLong(item.Uid, item.Namespace) || HasLongNamesFromUser(item);

    /// <summary>Users choose the name, the owners and the finalizers of an object, and one object must not pause the monitor for everyone.
    /// An object that loses them is still counted, but not collected.</summary>
    public static PartialObject Reduce(PartialObject item) => !HasLongNamesFromUser(item) && MetadataBudget.SizeOf(item) <= LargestObject
        ? item
        : new(item.Resource, item.Metadata with
        {
            Name = IsLong("", item.Name) ? "" : item.Name,
            OwnerReferences = [],
            Finalizers = [.. item.Finalizers.Intersect([OwnershipGraph.OrphanFinalizer, OwnershipGraph.ForegroundFinalizer])],
        });

    private static bool HasLongNamesFromUser(PartialObject item) =>
        IsLong("", item.Name) || item.Owners.Any(o => IsLong(o.Uid, o.ApiVersion, o.Kind, o.Name));

    private static bool IsLong(string uid, params string[] names) => uid.Length > 128 || names.Any(name => name.Length > 1024);
}

/// <summary>The groups of aggregated API servers. Neither the store nor quotas limit their objects. Safe for concurrent use.</summary>
internal sealed class AggregatedGroups(KubeClient client)
{
    private readonly ConcurrentDictionary<string, GroupLimits> _limits = new(StringComparer.Ordinal);

    public ICollection<string> Names => _limits.Keys;

    /// <summary>Null for a group whose objects are in the store.</summary>
    public GroupLimits? LimitsOf(string group) => _limits.GetValueOrDefault(group);

    /// <summary>Call it after reading discovery, so that it knows every aggregated group that was discovered.</summary>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        var services = await client.Resource<APIService>().ListAsync(null, null, cancellationToken);
        var groups = services.Items.Where(s => s.Spec?.Service is not null).Select(s => s.Spec!.Group ?? "").ToHashSet();
        foreach (var group in _limits.Keys.Except(groups)) _limits.TryRemove(group, out _);
        foreach (var group in groups) _limits.TryAdd(group, new GroupLimits(new MetadataBudget(), new MetadataBudget()));
    }
}
