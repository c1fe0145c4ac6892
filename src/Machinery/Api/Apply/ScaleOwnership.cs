using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>Computes the <c>managedFields</c> of an object after a write to its scale. Nothing is merged or pruned: admission sees only a
/// Scale, so such a write must change nothing but the replicas. As in Kubernetes, its entries have no time.</summary>
/// <param name="pathIn">Returns the path of the replicas in an API version, or null if that version has no scale.</param>
public sealed class ScaleOwnership(FieldWrite write, Func<string, string[]?> pathIn)
{
    /// <param name="live">The stored object. Only read.</param>
    /// <param name="isChanged">Whether the write changes the replicas.</param>
    public JsonArray AfterUpdate(JsonObject live, bool isChanged)
    {
        var managed = Read(live);
        if (isChanged && !managed.IsEmpty)
        {
            Disown(managed);
            managed.Put(Self(Manager.UpdateOperation), Replicas(write.ApiVersion), null);
        }
        return managed.ToJson();
    }

    /// <param name="hasReplicas">Whether the configuration has replicas. Without them, the applier gives up their ownership.</param>
    /// <exception cref="StatusException">409: others own the replicas with another value, and <c>force</c> is false.</exception>
    public JsonArray AfterApply(JsonObject live, bool hasReplicas, bool isChanged, bool force)
    {
        var (managed, self) = (Read(live), Self(Manager.ApplyOperation));
        if (managed.IsEmpty) FieldManager.ClaimExisting(live, managed, write);
        managed.Remove(self);
        if (isChanged && Disown(managed) is { Count: > 0 } conflicts && !force) throw ApplyConflicts.Error(conflicts);
        if (hasReplicas) managed.Put(self, Replicas(write.ApiVersion), null);
        return managed.ToJson();
    }

    private static ManagedFields Read(JsonObject live) => ManagedFields.TryRead(live["metadata"]?["managedFields"]) ?? new ManagedFields();

    private Manager Self(string operation) => new(write.Manager, operation, write.ApiVersion, write.Subresource);

    /// <returns>The previous owners of the replicas.</returns>
    private List<(Manager Manager, FieldSet Set)> Disown(ManagedFields managed)
    {
        var owners = managed.Managers.Select(m => (Manager: m, Set: managed[m]!.Intersect(Replicas(m.ApiVersion))))
            .Where(o => !o.Set.IsEmpty).ToList();
        foreach (var (manager, replicas) in owners) managed.Put(manager, managed[manager]!.Except(replicas), null);
        return owners;
    }

    private FieldSet Replicas(string apiVersion)
    {
        var set = new FieldSet();
        if (pathIn(apiVersion) is { } path) set.Add([.. path.Select(PathSteps.Field)]);
        return set;
    }
}
