using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.StorageMigration;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StorageMigration;

/// <summary>Records a migration in the CustomResourceDefinition of its resource, if that has one.</summary>
internal sealed class MigratedDefinition(KubeClient client, StorageVersionMigration migration)
{
    private const string Migrating = "StorageMigrating";
    private readonly ResourceClient<CustomResourceDefinition> _definitions = client.Resource<CustomResourceDefinition>();

    public async Task BeginAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (await _definitions.FindAsync(null, migration.Resource, cancellationToken) is { } definition)
        {
            await WriteAsync(definition, "True", "MigrationRunning", $"Migration {migration.Name} is running", now, cancellationToken);
        }
    }

    /// <summary>Older versions leave <c>storedVersions</c> only if the definition has not changed since the migration began. Unlike in
    /// Kubernetes, they stay after a failure, because objects may still be stored in them.</summary>
    public async Task EndAsync(bool hasSucceeded, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var definition = await _definitions.FindAsync(null, migration.Resource, cancellationToken);
        if (definition?.Status?.Conditions?.FirstOrDefault(c => c is { Type: Migrating, Status: "True" }) is not { } begun)
        {
            return;
        }

        var message = "The migration has failed";
        if (hasSucceeded && begun.ObservedGeneration == definition.Metadata?.Generation)
        {
            var stored = definition.Spec!.Versions.Single(version => version.Storage).Name;
            definition = definition with { Status = definition.Status with { StoredVersions = [stored] } };
            message = "The migration has succeeded and the stored versions have been updated";
        }
        else if (hasSucceeded)
        {
            message = "The migration has succeeded but the stored versions have not been updated due to a generation mismatch";
        }

        await WriteAsync(definition, "False", hasSucceeded ? "MigrationSucceeded" : "MigrationFailed", message, now, cancellationToken);
    }

    private Task<CustomResourceDefinition> WriteAsync(CustomResourceDefinition definition, string value, string reason, string message,
        DateTimeOffset now, CancellationToken cancellationToken)
    {
        var condition = new CustomResourceDefinitionCondition
        {
            Type = Migrating,
            Status = value,
            Reason = reason,
            Message = message,
            LastTransitionTime = new Time(now),
            ObservedGeneration = definition.Metadata?.Generation,
        };
        var status = definition.Status ?? new();
        status = status with { Conditions = [.. (status.Conditions ?? []).Where(c => c.Type != Migrating), condition] };
        return _definitions.UpdateStatusAsync(definition with { Status = status }, cancellationToken);
    }
}
