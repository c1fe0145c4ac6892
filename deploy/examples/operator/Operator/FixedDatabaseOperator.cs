using k8s;
using k8s.Models;

namespace Databases;

/// <summary>The operator without its three bugs.</summary>
public sealed class FixedDatabaseOperator(string? kubeconfig) : DatabaseOperator(kubeconfig)
{
    /// <summary>A crash between two writes: after a restart the Secret exists, so the entry was never written. Check each on its own.
    /// </summary>
    protected override async Task SetUpAsync(Database database, CancellationToken cancellationToken)
    {
        if (!await HasSecretAsync(database, cancellationToken)) await CreateSecretAsync(database, cancellationToken);
        await SetEntryAsync(database.Name(), $"secret/{database.Name()}", cancellationToken);
    }

    /// <summary>A stale read: the cache may not have the pod that was just created, so a second one was made. Ask the API server before
    /// creating an object with a generated name.</summary>
    protected override async Task<V1Pod?> FindPodAsync(Database database, CancellationToken cancellationToken) =>
        await base.FindPodAsync(database, cancellationToken)
        ?? PodOf(database, (await Client.CoreV1.ListNamespacedPodAsync(Namespace, cancellationToken: cancellationToken)).Items);

    /// <summary>A missed deletion: no event tells of a Database that was deleted while the operator was down, so its entry stayed
    /// forever. Reconcile every entry at the start. A finalizer would work too.</summary>
    protected override async Task StartAsync(CancellationToken cancellationToken)
    {
        var directory = await Client.CoreV1.ReadNamespacedConfigMapAsync(DirectoryName, Namespace, cancellationToken: cancellationToken);
        foreach (var name in directory.Data?.Keys ?? []) Queue.Add(name);
    }
}
