using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.StorageMigration;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StorageMigration;

/// <summary>Carries out StorageVersionMigrations. Keys are resources, so the migrations of one resource run in turn.</summary>
internal sealed class MigrationController : KeyedController
{
    private const int PageSize = 500;

    /// <summary>How long a migration waits for its resource to appear in discovery.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan DiscoveryInterval = TimeSpan.FromSeconds(5);
    private readonly ILister<StorageVersionMigration> _migrations;

    public MigrationController(ControllerContext context)
        : base(context, "storage-version-migrator-controller")
    {
        var migrations = Watch(context.Informers.ForNewKind<StorageVersionMigration>());
        _migrations = migrations.Lister;
        migrations.AddHandler(Enqueue, (_, migration) => Enqueue(migration), Enqueue);

        void Enqueue(StorageVersionMigration migration) => Queue.Add(migration.Resource);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var next = _migrations.List().Where(migration => migration.Resource == key && !migration.HasEnded)
            .OrderByDescending(migration => migration.IsRunning)
            .ThenBy(migration => migration.Metadata?.CreationTimestamp?.Value)
            .ThenBy(migration => migration.Name, StringComparer.Ordinal)
            .FirstOrDefault();

        // The cache may not show yet that the migration has ended.
        var current = next is null ? null : await Client.Resource<StorageVersionMigration>().FindAsync(null, next.Name, cancellationToken);
        if (current is { HasEnded: false })
        {
            await RunAsync(current, cancellationToken);
        }
    }

    private async Task RunAsync(StorageVersionMigration migration, CancellationToken cancellationToken)
    {
        var discovered = await new ApiDiscovery(Client).ReadAsync(cancellationToken);
        var type = discovered.Preferred.FirstOrDefault(resource => resource.GroupResource.ToString() == migration.Resource);
        if (type is null && migration.Metadata?.CreationTimestamp?.Value + Patience > Now)
        {
            EnqueueAfter(migration.Resource, DiscoveryInterval);
            return;
        }

        if (type?.Can("update", "patch", "list") != true)
        {
            var problem = type is null ? "resource does not exist in discovery" : $"resource \"{migration.Resource}\" cannot be written";
            await WriteAsync(migration.Failed(problem, Now), cancellationToken);
            return;
        }

        var definition = new MigratedDefinition(Client, migration);
        if (!migration.IsRunning)
        {
            await definition.BeginAsync(Now, cancellationToken);
            var latest = await Client.Metadata(type).ListAsync(null, new ListOptions { Limit = 1 }, cancellationToken);
            migration = await WriteAsync(migration.Begun(latest.ResourceVersion, Now), cancellationToken);
        }

        var failure = await RewriteAllAsync(migration, type, cancellationToken);
        await definition.EndAsync(hasSucceeded: failure is null, Now, cancellationToken);
        await WriteAsync(failure is null ? migration.Succeeded(Now) : migration.Failed(failure, Now), cancellationToken);
    }

    /// <summary>An error that may pass is thrown. The next attempt skips the objects that were written meanwhile.</summary>
    /// <returns>Null, or why an object can never be written.</returns>
    private async Task<string?> RewriteAllAsync(StorageVersionMigration migration, ResourceType type, CancellationToken cancellationToken)
    {
        var objects = Client.Metadata(type);
        var begin = Revision(migration.Status?.ResourceVersion);
        string? next = null;
        do
        {
            var page = await objects.ListAsync(null, new ListOptions { Limit = PageSize, Continue = next }, cancellationToken);
            foreach (var stale in page.Items.Where(item => Revision(item.ResourceVersion) <= begin))
            {
                try
                {
                    var unchanged = new JsonObject { ["metadata"] = new JsonObject { ["resourceVersion"] = stale.ResourceVersion } };
                    await objects.PatchAsync(stale.Namespace, stale.Name, PatchKind.Merge, unchanged, null, cancellationToken);
                }
                catch (StatusException e) when (e.IsConflict || e.IsNotFound)
                {
                    // Somebody else has written or deleted the object.
                }
                catch (StatusException e) when (e.Code < 500 && !e.IsTooManyRequests)
                {
                    return $"migration encountered unhandled error: {e.Message}";
                }
            }

            next = page.Continue;
        }
        while (next is not null);

        return null;
    }

    private Task<StorageVersionMigration> WriteAsync(StorageVersionMigration migration, CancellationToken cancellationToken) =>
        Client.Resource<StorageVersionMigration>().UpdateStatusAsync(migration, cancellationToken);

    private static long Revision(string? version) => long.TryParse(version, CultureInfo.InvariantCulture, out var revision) ? revision : 0;
}
