using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Finds the processes that lead.</summary>
public static class Leaders
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    /// <summary>The store member, scheduler or controller manager that leads. Null if there is none, or if nobody says so within two
    /// seconds.</summary>
    public static async Task<string?> FindLeaderAsync(this LocalCluster cluster, ProcessKind kind, CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(MaxWait);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MaxWait);
        return await new RoleReader(cluster, http).FindLeaderAsync(kind, limit.Token).ConfigureAwait(false);
    }
}
