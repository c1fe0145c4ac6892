using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The backups that another cluster has in a folder or a bucket.</summary>
/// <param name="RanAtSameTime">It has taken a backup since this cluster started.</param>
internal sealed record OtherCluster(string Place, ulong Id, string Name, int Backups, DateTimeOffset LastBackup, bool RanAtSameTime);

/// <summary>The clusters that share this one's places for backups.</summary>
/// <param name="WhyUnknown">Null if the places have been read.</param>
internal sealed record OtherClusters(IReadOnlyList<OtherCluster> Found, string? WhyUnknown = null)
{
    public const string Alert = "etcdBackupPlaceShared";

    /// <summary>The report must not wait for a bucket that does not respond. The check then counts as incomplete.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    public static async Task<OtherClusters> ReadAsync(LocalCluster cluster, Facts facts, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (facts.IsWorker || !facts.Kind.Includes(Alert))
        {
            return new OtherClusters([]);
        }

        if (!Environment.IsPrivilegedProcess)
        {
            return new OtherClusters([], "needs sudo");
        }

        List<string> arguments = ["other-clusters", $"--data-dir={cluster.Paths.Store(1)}", $"--backup-dir={cluster.Paths.Backups}"];
        var bucket = cluster.Kind.Store().BucketOf(cluster.Spec);
        if (bucket is not null)
        {
            arguments.AddRange($"--backup-s3-url={bucket}", $"--backup-s3-config={BucketAccess.FileOf(cluster.Paths)}");
        }

        using var timeout = new CancellationTokenSource(MaxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var json = StoreProgram.Require(await StoreProgram.CallAsync(arguments, either.Token));
            return new OtherClusters(JsonSerializer.Deserialize(json, OtherClustersJson.Default.ListOtherCluster)!);
        }
        catch (Exception e) when (e is CommandException or ClusterException)
        {
            return new OtherClusters([], e.Message.Split('\n')[0]);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new OtherClusters([], $"{bucket ?? cluster.Paths.Backups} could not be listed in time");
        }
    }
}

[JsonSerializable(typeof(List<OtherCluster>))]
internal sealed partial class OtherClustersJson : JsonSerializerContext;
