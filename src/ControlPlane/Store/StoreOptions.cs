using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.Store;

/// <summary>The options of a member, with etcd's flag names and defaults as far as they are supported.</summary>
public sealed record StoreOptions
{
    private static readonly TimeSpan DefaultProgressInterval = TimeSpan.FromMinutes(10);

    [Flag("name", "Human-readable name for this member.")]
    public string Name { get; init; } = "default";

    [Flag("data-dir", "Path to the data directory; NAME.etcd if empty.")]
    public string DataDir { get; init; } = "";

    [Flag("data-marker-file", "A file outside the data directory that the member creates at its first start. While it exists, the member does not start without its data.")]
    public string DataMarkerFile { get; init; } = "";

    [Flag("listen-client-urls", "List of URLs to listen on for client traffic.")]
    public string[] ListenClientUrls { get; init; } = ["http://localhost:2379"];

    [Flag("advertise-client-urls", "List of this member's client URLs to advertise to clients; the listen URLs if empty.")]
    public string[] AdvertiseClientUrls { get; init; } = [];

    [Flag("listen-peer-urls", "List of URLs to listen on for peer traffic.")]
    public string[] ListenPeerUrls { get; init; } = ["http://localhost:2380"];

    [Flag("initial-advertise-peer-urls", "List of this member's peer URLs to advertise to the rest of the cluster.")]
    public string[] InitialAdvertisePeerUrls { get; init; } = ["http://localhost:2380"];

    [Flag("listen-metrics-urls", "List of additional URLs to listen on for the metrics and health endpoints.")]
    public string[] ListenMetricsUrls { get; init; } = [];

    [Flag("initial-cluster", "Initial cluster configuration for bootstrapping, as NAME=PEERURL,…; only this member if empty.")]
    public string InitialCluster { get; init; } = "";

    [Flag("initial-cluster-state", "Initial cluster state: new, or existing to join a running cluster.")]
    public string InitialClusterState { get; init; } = "new";

    [Flag("initial-cluster-token", "Initial cluster token during bootstrap; it distinguishes clusters with the same URLs.")]
    public string InitialClusterToken { get; init; } = "etcd-cluster";

    [Flag("force-new-cluster", "Force to create a new one-member cluster from this member's data, after a permanent loss of quorum.")]
    public bool ForceNewCluster { get; init; }

    [Flag("strict-reconfig-check", "Reject reconfiguration requests that would cause quorum loss.")]
    public bool StrictReconfigCheck { get; init; } = true;

    [Flag("max-learners", "Maximum number of learners in the cluster.")]
    public int MaxLearners { get; init; } = 1;

    [Flag("heartbeat-interval", "Time (in milliseconds) of a heartbeat interval.")]
    public int HeartbeatInterval { get; init; } = 100;

    [Flag("election-timeout", "Time (in milliseconds) for an election to timeout.")]
    public int ElectionTimeout { get; init; } = 1000;

    [Flag("snapshot-count", "Number of committed transactions to trigger a snapshot to disk. 0 means the default.")]
    public long SnapshotCount { get => field == 0 ? 100_000 : field; init; }

    [Flag("quota-backend-bytes", "Refuse writes when the data exceeds this size; 0 means 2 GiB.")]
    public long QuotaBackendBytes { get; init; }

    [Flag("disk-reserve-bytes", "Disk space to reserve for deletes, compaction and recovery; at most an eighth of the disk.")]
    public long DiskReserveBytes { get; init; } = 32L * 1024 * 1024;

    [Flag("nospace-auto-disarm", "Clear the NOSPACE alarm when there is enough space again, without waiting for 'alarm disarm'.")]
    public bool NospaceAutoDisarm { get; init; }

    [Flag("unsafe-no-fsync", "Disables fsync, unsafe, will cause data loss. Also keeps all values in memory, and reserves no disk space.")]
    public bool UnsafeNoFsync { get; init; }

    [Flag("max-txn-ops", "Maximum number of operations permitted in a transaction.")]
    public int MaxTxnOps { get; init; } = 128;

    [Flag("max-request-bytes", "Maximum client request size in bytes the server will accept; at most 32 MiB.")]
    public int MaxRequestBytes { get; init; } = 1536 * 1024;

    [Flag("auto-compaction-mode", "Interpret 'auto-compaction-retention' as one of: periodic|revision.")]
    public string AutoCompactionMode { get; init; } = "periodic";

    [Flag("auto-compaction-retention",
        "Auto compaction retention length: hours, a duration or a number of revisions; 0 disables auto compaction.")]
    public string AutoCompactionRetention { get; init; } = "0";

    [Flag("backup-dir", "Path to the directory for scheduled backups, which the leader takes; no backups if empty.")]
    public string BackupDir { get; init; } = "";

    [Flag("backup-interval", "Interval between scheduled backups.")]
    public TimeSpan BackupInterval { get; init; } = TimeSpan.FromHours(1);

    [Flag("backup-retention", "How many backups to keep, or for how long; the newest proven backup is always kept.")]
    public string BackupRetention { get; init; } = "24";

    [Flag("backup-drill", "Verify every scheduled backup by restoring it into a temporary store.")]
    public bool BackupDrill { get; init; } = true;

    [Flag("backup-s3-url", "Also upload scheduled backups to S3-compatible storage at s3://BUCKET/PREFIX.")]
    public string BackupS3Url { get; init; } = "";

    [Flag("backup-s3-config", "Path to a JSON file with the endpoint, region and credentials of the S3 server.")]
    public string BackupS3Config { get; init; } = "";

    [Flag("backup-attachment", "Path to a file of which each scheduled backup gets a copy, such as encrypted keys.")]
    public string BackupAttachment { get; init; } = "";

    [Flag("experimental-watch-progress-notify-interval", "Duration of periodical watch progress notification; 0 means 10m.")]
    public TimeSpan WatchProgressNotifyInterval { get; init; } = DefaultProgressInterval;

    [Flag("experimental-initial-corrupt-check", "Check for data corruption before serving any client/peer traffic.")]
    public bool InitialCorruptCheck { get; init; }

    [Flag("experimental-corrupt-check-time", "Duration of time between cluster corruption check passes; 0 disables them.")]
    public TimeSpan CorruptCheckTime { get; init; }

    [Flag("feature-gates", "A set of NAME=true pairs of etcd's feature gates; InitialCorruptCheck is the one that has an effect.")]
    public string FeatureGates { get; init; } = "";

    [Flag("peer-protocol",
        "Versions of the peer protocol to use, such as 2; restrict them before a downgrade, or to keep older members out.")]
    public string PeerProtocol { get; init; } = ProtocolRange.Release.ToString();

    [Flag("metrics", "Level of detail for exported metrics: basic, or extensive to include histograms.")]
    public string Metrics { get; init; } = "basic";

    [Flag("auth-token", "Type of the authentication tokens: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m.")]
    public string AuthToken { get; init; } = "simple";

    [Flag("auth-token-ttl", "Time (in seconds) until an unused simple token expires.")]
    public int AuthTokenTtl { get; init; } = 300;

    [Flag("bcrypt-cost", "Cost (4 to 31) of the bcrypt algorithm for hashing passwords.")]
    public int BcryptCost { get; init; } = 10;

    [Flag("cert-file", "Path to the client server TLS cert file.")]
    public string CertFile { get; init; } = "";

    [Flag("key-file", "Path to the client server TLS key file.")]
    public string KeyFile { get; init; } = "";

    [Flag("client-cert-auth", "Enable client cert authentication.")]
    public bool ClientCertAuth { get; init; }

    [Flag("trusted-ca-file", "Path to the client server TLS trusted CA cert file.")]
    public string TrustedCaFile { get; init; } = "";

    [Flag("peer-cert-file", "Path to the peer server TLS cert file.")]
    public string PeerCertFile { get; init; } = "";

    [Flag("peer-key-file", "Path to the peer server TLS key file.")]
    public string PeerKeyFile { get; init; } = "";

    [Flag("peer-client-cert-auth", "Enable peer client cert authentication.")]
    public bool PeerClientCertAuth { get; init; }

    [Flag("peer-trusted-ca-file", "Path to the peer server TLS trusted CA file.")]
    public string PeerTrustedCaFile { get; init; } = "";

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    [FlagGroup]
    public TracingFlags Tracing { get; init; } = new();

    /// <summary>The data folder, including its default.</summary>
    public string DataFolder => DataDir.Length > 0 ? DataDir : $"{Name}.etcd";

    /// <summary>Whether the keys are compared with the other members' before the member serves requests.</summary>
    public bool ChecksAtStart => InitialCorruptCheck || ControlPlane.Store.FeatureGates.Parse(FeatureGates).InitialCorruptCheck;

    /// <summary>The interval of progress notifications, including its default.</summary>
    public TimeSpan ProgressInterval => WatchProgressNotifyInterval > TimeSpan.Zero ? WatchProgressNotifyInterval : DefaultProgressInterval;

    /// <summary>Where clients can reach this member.</summary>
    public string[] ClientUrls => AdvertiseClientUrls.Length > 0 ? AdvertiseClientUrls : ListenClientUrls;

    /// <summary>The HTTP URLs on which a configured client CA has no effect.</summary>
    public IEnumerable<string> UnprotectedUrls() =>
        (TrustedCaFile.Length > 0 ? ListenClientUrls : []).Concat(PeerTrustedCaFile.Length > 0 ? ListenPeerUrls : [])
            .Where(url => !IsHttps(url));

    internal static bool IsHttps(string url) => url.StartsWith("https:", StringComparison.OrdinalIgnoreCase);
}
