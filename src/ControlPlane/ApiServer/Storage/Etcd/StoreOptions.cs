using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>The address of the store and the timeouts of its calls.</summary>
public sealed record StoreOptions
{
    [Flag("etcd-servers", "List of etcd servers to connect with (scheme://ip:port), comma separated.")]
    public string[] Servers { get; init; } = ["http://127.0.0.1:2379"];

    [Flag("etcd-discover-members", "Learn the other voting members from etcd, and use them while none of --etcd-servers works.")]
    public bool DiscoverMembers { get; init; }

    [Flag("etcd-cafile", "SSL Certificate Authority file used to secure etcd communication.")]
    public string CaFile { get; init; } = "";

    [Flag("etcd-certfile", "SSL certification file used to secure etcd communication.")]
    public string CertFile { get; init; } = "";

    [Flag("etcd-keyfile", "SSL key file used to secure etcd communication.")]
    public string KeyFile { get; init; } = "";

    [Flag("etcd-prefix", "The prefix to prepend to all resource paths in etcd.")]
    public string Prefix { get; init; } = "/registry";

    [Flag("etcd-compaction-interval", "The interval of compaction requests. If 0, the compaction request from the API server is disabled.")]
    public TimeSpan CompactionInterval { get; init; } = TimeSpan.FromMinutes(5);

    [Flag("etcd-quota-bytes", "The --quota-backend-bytes of an etcd that does not report it (before version 3.6).")]
    public long QuotaBytes { get; init; }

    [Flag("history-retention", "How long earlier revisions stay readable, while the store uses less than a quarter of its quota.")]
    public TimeSpan HistoryRetention { get; init; }

    /// <summary>After this time, a read goes to a second member too. A write does so only if its member does not work.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a write is retried while no member works: longer than an election, shorter than the timeouts of clients.</summary>
    public TimeSpan WriteBudget { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>How long a consistent read is retried while no member works, before the cache answers with a warning.</summary>
    public TimeSpan ReadBudget { get; init; } = TimeSpan.FromSeconds(2);
}
