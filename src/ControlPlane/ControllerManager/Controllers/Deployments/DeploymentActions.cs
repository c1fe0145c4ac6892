using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>A changed ReplicaSet, with its previous number of replicas.</summary>
public sealed record ReplicaSetUpdate(ReplicaSet Set, int Before)
{
    public int After => Set.Spec?.Replicas ?? 0;

    /// <summary>The sizes that the plan has given the ReplicaSet one after the other. Each gets an event.</summary>
    public IReadOnlyList<int> Sizes { get; init; } = [];
}

/// <summary>The actions for a Deployment. They are applied in this order, until one of them fails.</summary>
public sealed record DeploymentActions
{
    public ReplicaSet? Create { get; init; }

    public IReadOnlyList<ReplicaSetUpdate> Update { get; init; } = [];

    /// <summary>If not null, it is the only action.</summary>
    public DeploymentRollback? Rollback { get; init; }

    /// <summary>The new value of the Deployment's revision annotation, or null if it does not change.</summary>
    public string? Revision { get; init; }

    public required DeploymentStatus Status { get; init; }

    public IReadOnlyList<ReplicaSet> Delete { get; init; } = [];

    /// <summary>When to check again even if nothing changes, or null.</summary>
    public DateTimeOffset? CheckAgainAt { get; init; }
}
