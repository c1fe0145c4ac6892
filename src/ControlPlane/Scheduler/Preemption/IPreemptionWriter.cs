using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Types.Policy;

namespace MiniKube.ControlPlane.Scheduler.Preemption;

/// <summary>Gives preemption access to the API server.</summary>
public interface IPreemptionWriter
{
    IReadOnlyCollection<PodDisruptionBudget> Budgets { get; }

    FailedEvictions Failures { get; }

    /// <summary>Adds the DisruptionTarget condition to the victims and deletes them. Updates <see cref="Failures"/>.</summary>
    Task EvictAsync(IReadOnlyList<PodInfo> victims, PodInfo preemptor, string node, CancellationToken cancellationToken);

    /// <summary>Removes the nominated node from the status of a waiting pod.</summary>
    Task WithdrawAsync(PodInfo nominated, CancellationToken cancellationToken);
}
