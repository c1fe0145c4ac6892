using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Protections.Writes;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.ControlPlane.ApiServer.Tracing;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>Composes the storage layer. Owns its connections.</summary>
public sealed class StorageParts : IDisposable
{
    private readonly bool _isTraced = Tracer.Current is not null;

    public StorageParts(ApiServerOptions options, TimeProvider time, ILoggerFactory logs)
    {
        ILogger log = logs.CreateLogger("storage");
        Encryption = new StoreEncryption(options.Encryption, new Instruments(time, Metrics, log));
        Keys = new StorageKeys(options.Store.Prefix);
        Connection = new StoreConnection(options.Store, time, start: Environment.ProcessId);
        Discovery = new MemberDiscovery(Connection, options.Store, time, log);
        Client = new StoreClient(Connection, options.Store);
        var features = options.ReadFeatures();
        var resources = ResourceTable.For(features);
        Caches = new CacheSet([.. resources, .. ResourceTable.Internal], Connection, Client, Keys, Encryption, time, log,
            resource => CompressedObjects.For(resource) ?? new PackedObjects().Pack);
        var apis = ApiEnablement.Parse(options.RuntimeConfig);
        if (apis.AsksForAll)
            ApiLog.OnlyStableApis(log);
        BuiltIn = [.. resources.Where(apis.IsEnabled).Where(resource => resource.Gate is null || features.IsEnabled(resource.Gate))];
        Served = new ServedResources(Caches, BuiltIn);
        Leases = new LeasePool(Client, time);
        Space = options.HasGuards ? new StoreSpace(Client, Caches, time) : null;
        Registry = new ObjectRegistry(Client, Caches, Leases, Keys, time)
        {
            Extend = ExtendWrites,
            Guard = Space,
            TimeToLive = options.EventTtl,
        };
        Reader = new CacheReader(Caches, Registry);
        Compactor = new Compactor(Client, options.Store.CompactionInterval, options.Store.HistoryRetention, time, log);
    }

    /// <summary>Those of the whole server.</summary>
    public MetricRegistry Metrics { get; } = new();

    public StoreEncryption Encryption { get; }

    public StorageKeys Keys { get; }

    public StoreConnection Connection { get; }

    public MemberDiscovery Discovery { get; }

    public StoreClient Client { get; }

    public CacheSet Caches { get; }

    /// <summary>The built-in resources that are enabled. The others have caches too, because the server reads them itself.</summary>
    public IReadOnlyList<ResourceDescriptor> BuiltIn { get; }

    public ServedResources Served { get; }

    public LeasePool Leases { get; }

    /// <summary>Null with <c>--protections=false</c>.</summary>
    public StoreSpace? Space { get; }

    public FieldTracking Fields => Registry.Fields;

    public ObjectRegistry Registry { get; }

    public CacheReader Reader { get; }

    public Compactor Compactor { get; }

    /// <summary>What MiniKube adds to the steps of a write: batches between them, and its limits before the last.</summary>
    private IEnumerable<WriteStep> ExtendWrites(IEnumerable<WriteStep> steps)
    {
        foreach (WriteStep step in WriteBatcher.Interleave(steps))
        {
            if (step.Name == WriteStep.Storage && Space is { } space)
            {
                yield return WriteStep.Of("size limits", w => WriterLimits.Check(w.Context, w.Incoming, w.Old));
                yield return WriteStep.Of("share of the store", w => space.CheckGrowth(w.Context, w.Incoming, w.Old));
            }
            yield return _isTraced ? TracedWrites.Measure(step) : step;
        }
    }

    public void Dispose()
    {
        Encryption.Dispose();
        Leases.Dispose();
        Connection.Dispose();
    }
}
