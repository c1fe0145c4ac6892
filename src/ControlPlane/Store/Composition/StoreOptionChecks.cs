using MiniKube.ControlPlane.Store.Auth.Tokens;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Backups.S3;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Services;

namespace MiniKube.ControlPlane.Store.Composition;

/// <summary>Validates the options of a member, with the parsers of the parts that use them.</summary>
public static class StoreOptionChecks
{
    /// <summary>The upper limit for requests. It is well below the maximum size of a message between members.</summary>
    private const int LargestRequest = GrpcPeers.MaxMessageBytes / 2;

    /// <summary>The first error, as a message for the operator; null if there is none.</summary>
    public static string? Validate(this StoreOptions o)
    {
        if (o.InitialClusterState is not ("new" or "existing")) return $"unexpected --initial-cluster-state {o.InitialClusterState}";
        if (ValidateNumbers(o) is { } number) return number;
        if (TokenOptions.Parse(o.AuthToken).Wrong is { } wrong) return wrong;
        if (o.Metrics is not ("basic" or "extensive")) return $"--metrics must be basic or extensive, not {o.Metrics}";
        if (FeatureGates.Parse(o.FeatureGates).Wrong is { } gate) return gate;
        if (ProtocolRange.Parse(o.PeerProtocol) is null)
            return $"--peer-protocol {o.PeerProtocol} has no version that this release supports ({ProtocolRange.Release})";
        if (o.AutoCompactionMode is not ("periodic" or "revision")) return $"unsupported compaction mode {o.AutoCompactionMode}";
        if (AutoCompaction.Retention(o.AutoCompactionRetention, o.AutoCompactionMode == "revision") is null)
            return $"--auto-compaction-retention {o.AutoCompactionRetention} is not valid in the mode {o.AutoCompactionMode}";
        if (o.BackupInterval < TimeSpan.FromSeconds(1)) return "--backup-interval must be at least a second";
        if (BackupRetention.Parse(o.BackupRetention) is null)
            return $"--backup-retention {o.BackupRetention} is neither a count nor a duration";
        if (ValidateBackupCopies(o) is { } copies) return copies;
        foreach (var url in o.ListenClientUrls.Concat(o.ListenPeerUrls).Concat(o.ListenMetricsUrls))
        {
            if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https"))
                return $"URL scheme must be http or https: {url}";
            if (uri is { Host: not "localhost", HostNameType: not (UriHostNameType.IPv4 or UriHostNameType.IPv6) })
                return $"expected IP in URL for binding ({url})";
        }

        return ValidateTls("", o.ListenClientUrls, o.CertFile, o.KeyFile, o.ClientCertAuth, o.TrustedCaFile)
            ?? ValidateTls("", o.ListenMetricsUrls, o.CertFile, o.KeyFile, checksClients: false, o.TrustedCaFile)
            ?? ValidateTls("peer-", o.ListenPeerUrls, o.PeerCertFile, o.PeerKeyFile, o.PeerClientCertAuth, o.PeerTrustedCaFile);
    }

    private static string? ValidateNumbers(StoreOptions o) => o switch
    {
        { HeartbeatInterval: <= 0 } => "--heartbeat-interval must be positive",
        _ when o.ElectionTimeout < 5L * o.HeartbeatInterval => "--election-timeout should be at least as 5 times as --heartbeat-interval",
        { SnapshotCount: < 0 } => "--snapshot-count must not be negative",
        { DiskReserveBytes: < 0 } => "--disk-reserve-bytes must not be negative",
        { MaxTxnOps: <= 0 } => "--max-txn-ops must be positive",
        { MaxRequestBytes: <= 0 or > LargestRequest } => $"--max-request-bytes must be from 1 to {LargestRequest}",
        { AuthTokenTtl: <= 0 } => "--auth-token-ttl must be positive",
        { BcryptCost: < 4 or > 31 } => "--bcrypt-cost must be from 4 to 31",
        _ => null,
    };

    private static string? ValidateBackupCopies(StoreOptions o) => o switch
    {
        { BackupDir: "", BackupS3Url: not "" } => "--backup-s3-url needs --backup-dir",
        { BackupDir: "", BackupAttachment: not "" } => "--backup-attachment needs --backup-dir",
        _ when (o.BackupS3Url.Length == 0) != (o.BackupS3Config.Length == 0) =>
            "--backup-s3-url and --backup-s3-config must be set together",
        { BackupS3Url: not "" } when BucketAddress.Parse(o.BackupS3Url) is null =>
            $"--backup-s3-url {BucketAddress.Expected}",
        _ => null,
    };

    private static string? ValidateTls(string prefix, string[] urls, string certificate, string key, bool checksClients, string authority)
    {
        var pair = $"--{prefix}cert-file and --{prefix}key-file";
        if ((certificate.Length == 0) != (key.Length == 0)) return $"{pair} must be set together";
        if (certificate.Length == 0 && urls.FirstOrDefault(StoreOptions.IsHttps) is { } url) return $"{pair} must be set for {url}";
        if (!checksClients) return null;
        if (authority.Length == 0) return $"--{prefix}client-cert-auth needs --{prefix}trusted-ca-file";
        return urls.Any(StoreOptions.IsHttps) ? null : $"--{prefix}client-cert-auth needs an https URL to listen on";
    }
}
