using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ReplicaSets;

/// <summary>Runs the desired number of pods of each ReplicaSet.</summary>
public sealed class ReplicaSetController(ControllerContext context) : ReplicaController<ReplicaSet>(context, "replicaset-controller")
{
    protected override ReplicaSet ViewOf(ReplicaSet owner) => owner;

    protected override ReplicaSet WithStatus(ReplicaSet owner, ReplicaSetStatus status) => owner with { Status = status };
}
