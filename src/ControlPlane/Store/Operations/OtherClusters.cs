using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Backups.S3;
using MiniKube.ControlPlane.Store.Wal;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Store.Operations;

internal sealed record OtherClustersOptions
{
    [Flag("data-dir", "Path to the data directory of a member, which may be running.")]
    public string DataDir { get; init; } = "";

    [Flag("backup-dir", "Path to the directory of the backups.")]
    public string BackupDir { get; init; } = "";

    [FlagGroup]
    public BucketOptions Bucket { get; init; } = new();
}

/// <summary>The backups that another cluster has in one place.</summary>
/// <param name="RanAtSameTime">It has taken a backup since the member's cluster started.</param>
internal sealed record OtherCluster(string Place, ulong Id, string Name, int Backups, DateTimeOffset LastBackup, bool RanAtSameTime);

/// <summary><c>mk-store other-clusters</c> prints, for <c>mk doctor</c>, the clusters that share a member's folder or bucket.</summary>
internal static class OtherClusters
{
    public static async Task<int> RunAsync(string[] args, TimeProvider time)
    {
        var bound = FlagBinder.Bind<OtherClustersOptions>("mk-store other-clusters", args, "ETCD");
        if (bound.Options is not { } options)
        {
            return bound.Report();
        }

        var own = ReadClusterId(options.DataDir);
        var places = new Dictionary<string, IReadOnlyList<BackupRecord>>(StringComparer.Ordinal);
        if (Directory.Exists(options.BackupDir))
        {
            places[options.BackupDir] = new BackupCatalog(options.BackupDir).List();
        }

        if (options.Bucket.Url.Length > 0)
        {
            using var bucket = options.Bucket.Open();
            places[bucket.Address.ToString()] = await new BucketCatalog(bucket, time).ListAsync(CancellationToken.None);
        }

        Console.WriteLine(JsonSerializer.Serialize(Find(own, places), OtherClustersJson.Default.ListOtherCluster));
        return 0;
    }

    /// <param name="places">The backups in each place, newest first.</param>
    internal static List<OtherCluster> Find(ulong own, IReadOnlyDictionary<string, IReadOnlyList<BackupRecord>> places)
    {
        var ownBackups = places.Values.SelectMany(backups => backups).Where(backup => backup.ClusterId == own);
        var startedAt = BackedUpCluster.Of(BackupCatalog.NewestFirst(ownBackups)).FirstOrDefault()?.StartedAt;
        return
        [
            .. from place in places
               from cluster in BackedUpCluster.Of(place.Value)
               where cluster.Id != own
               let last = cluster.Newest.TakenAt
               select new OtherCluster(place.Key, cluster.Id, cluster.Name, cluster.Backups.Count, last, last > startedAt),
        ];
    }

    private static ulong ReadClusterId(string dataFolder)
    {
        try
        {
            return Consensus.Recovery.ReadOwner(dataFolder)?.ClusterId
                ?? throw new InvalidOperationException($"--data-dir \"{dataFolder}\" does not contain a member");
        }
        catch (WalCorruptException e)
        {
            throw new InvalidDataException($"the log in {dataFolder} is damaged: {e.Message}", e);
        }
    }
}

[JsonSerializable(typeof(List<OtherCluster>))]
internal sealed partial class OtherClustersJson : JsonSerializerContext;
