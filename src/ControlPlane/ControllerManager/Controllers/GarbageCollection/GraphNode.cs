using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>An object in the graph. A virtual node is only known from the owner references of its dependents.</summary>
public sealed record GraphNode
{
    public required string Uid { get; init; }

    /// <summary>Null if the node is virtual.</summary>
    public PartialObject? Object { get; init; }

    /// <summary>The owner reference of a dependent, if the node is virtual.</summary>
    public OwnerReference? Reference { get; init; }

    public string ReferenceNamespace { get; init; } = "";

    /// <summary>The API group of the object or, if the node is virtual, of the dependent that has named it.</summary>
    public string Group { get; init; } = "";

    /// <summary>Whether an aggregated API server has reported the object.</summary>
    public bool IsAggregated { get; init; }

    public bool IsVirtual => Object is null;

    public bool HasOwnerIn(string group) => (Object?.Owners ?? [Reference!]).Any(o => OwnerIdentity.Of(o, "").Group == group);

    /// <summary>Whether it takes many requests to find out if the owners exist.</summary>
    public bool IsSlow => Object is null or { Owners.Count: > 4 };

    /// <summary>Whether the object is being deleted in the foreground, so that it waits until its dependents are gone.</summary>
    public bool WaitsForDependents => Object is { IsBeingDeleted: true } && Object.Finalizers.Contains(OwnershipGraph.ForegroundFinalizer);

    public bool WaitsForOrphaning => Object is { IsBeingDeleted: true } && Object.Finalizers.Contains(OwnershipGraph.OrphanFinalizer);

    /// <summary>Null unless the object waits for its dependents to be orphaned.</summary>
    public SearchScope? OrphaningScope => WaitsForOrphaning ? new SearchScope(Object!.Namespace, IsAggregated ? Group : null) : null;
}

/// <summary>Identifies the owners that share a search for dependents.</summary>
/// <param name="Group">The group of the owners, if it is aggregated.</param>
public sealed record SearchScope(string Namespace, string? Group);
