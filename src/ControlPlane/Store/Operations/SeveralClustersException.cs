using System.Globalization;
using MiniKube.ControlPlane.Store.Backups;

namespace MiniKube.ControlPlane.Store.Operations;

/// <summary>A place has backups of several clusters, and only the user knows which one to restore. The message lists them.</summary>
internal sealed class SeveralClustersException(string place, IReadOnlyList<BackedUpCluster> clusters)
    : InvalidOperationException(Describe(place, clusters))
{
    /// <summary>The exit code of <c>mk-store fetch</c>, which then prints <see cref="Sources"/>, one in a line.</summary>
    public const int ExitCode = 3;

    /// <summary>For each cluster, the path or URL of its best backup.</summary>
    public IEnumerable<string> Sources => clusters.Select(cluster => BestFile(place, cluster));

    private static string BestFile(string place, BackedUpCluster cluster) => $"{place.TrimEnd('/')}/{BackupChoice.Best(cluster).File}";

    private static string Describe(string place, IReadOnlyList<BackedUpCluster> clusters)
    {
        var entries = clusters.Select((cluster, i) => string.Create(CultureInfo.InvariantCulture,
            $"  {i + 1}. {cluster.Name}{Origin(cluster)}, last backup at {cluster.Newest.TakenAt:u}\n     {BestFile(place, cluster)}\n"));
        return $"{place} has backups of {clusters.Count} clusters that ran at the same time, or are not related:\n{string.Concat(entries)}"
            + $"To choose a cluster, restore its file in place of {place}";
    }

    private static string Origin(BackedUpCluster cluster)
    {
        if (cluster.Ancestors.Count == 0)
        {
            return "";
        }

        var parent = cluster.Ancestors[0] == 0 ? "" : $" from {cluster.Ancestors[0]:x}";
        return string.Create(CultureInfo.InvariantCulture, $", restored{parent} at {cluster.StartedAt:u}");
    }
}
