using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Configuration;

/// <summary>Flags of kube-apiserver for behaviour that cannot be changed here. Each accepts only what this server does.</summary>
public sealed record FixedOptions
{
    private const string Help = "Only the default is supported.";

    [Flag("enable-garbage-collector", Help, Hidden = true)]
    public bool EnableGarbageCollector { get; init; } = true;

    [Flag("enable-logs-handler", Help, Hidden = true)]
    public bool EnableLogsHandler { get; init; }

    [Flag("endpoint-reconciler-type", Help, Hidden = true)]
    public string EndpointReconcilerType { get; init; } = "lease";

    [Flag("profiling", Help, Hidden = true)]
    public bool Profiling { get; init; }

    [Flag("service-account-lookup", Help, Hidden = true)]
    public bool ServiceAccountLookup { get; init; } = true;

    [Flag("storage-backend", Help, Hidden = true)]
    public string StorageBackend { get; init; } = "etcd3";

    [Flag("storage-media-type", Help, Hidden = true)]
    public string StorageMediaType { get; init; } = "application/json";

    [Flag("watch-cache", Help, Hidden = true)]
    public bool WatchCache { get; init; } = true;

    [Flag("shutdown-watch-termination-grace-period", "Any limit is met, because watches end at once.", Hidden = true)]
    public TimeSpan WatchTerminationGracePeriod { get; init; }

    /// <exception cref="FlagException">A flag has another value.</exception>
    internal void Check()
    {
        string? supported = this switch
        {
            { EnableGarbageCollector: false } => "--enable-garbage-collector=true",
            { EnableLogsHandler: true } => "--enable-logs-handler=false",
            { EndpointReconcilerType: not "lease" } => "--endpoint-reconciler-type=lease",
            { Profiling: true } => "--profiling=false",
            { ServiceAccountLookup: false } => "--service-account-lookup=true",
            { StorageBackend: not ("etcd3" or "") } => "--storage-backend=etcd3",
            { StorageMediaType: not "application/json" } => "--storage-media-type=application/json",
            { WatchCache: false } => "--watch-cache=true",
            _ => null,
        };
        if (supported is not null)
            throw new FlagException($"only {supported} is supported");
    }
}
