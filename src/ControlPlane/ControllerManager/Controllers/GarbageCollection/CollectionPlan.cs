using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>The state of an owner according to the API server.</summary>
public enum OwnerState
{
    /// <summary>It exists and is not being deleted in the foreground.</summary>
    Solid,

    /// <summary>It does not exist.</summary>
    Absent,

    /// <summary>It is being deleted in the foreground and waits for its dependents.</summary>
    WaitsForDependents,
}

public enum CollectionStep
{
    Nothing,

    /// <summary>At least one owner exists, so only references are removed.</summary>
    DropReferences,

    Delete,
}

/// <summary>What the garbage collector does with an object, which depends on its owners.</summary>
public sealed record CollectionPlan(CollectionStep Step, IReadOnlyList<OwnerReference> Keep, string Propagation)
{
    public static CollectionPlan For(PartialObject item, IReadOnlyList<OwnerState> owners, bool hasDependents)
    {
        var nothing = new CollectionPlan(CollectionStep.Nothing, item.Owners, "");
        if (item.Owners.Count == 0) return nothing;
        OwnerReference[] solid = [.. item.Owners.Where((_, i) => owners[i] == OwnerState.Solid)];
        if (solid.Length == item.Owners.Count) return nothing;
        if (solid.Length > 0) return new CollectionPlan(CollectionStep.DropReferences, solid, "");
        // The owner waits until all of its descendants are gone, so each dependent must wait for its own dependents.
        if (owners.Contains(OwnerState.WaitsForDependents) && hasDependents)
            return new CollectionPlan(CollectionStep.Delete, [], "Foreground");
        if (item.Finalizers.Contains(OwnershipGraph.OrphanFinalizer)) return new CollectionPlan(CollectionStep.Delete, [], "Orphan");
        return new CollectionPlan(CollectionStep.Delete, [],
            item.Finalizers.Contains(OwnershipGraph.ForegroundFinalizer) ? "Foreground" : "Background");
    }
}
