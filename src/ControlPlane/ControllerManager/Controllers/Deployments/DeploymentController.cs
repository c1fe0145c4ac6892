using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>Rolls out Deployments by creating and scaling ReplicaSets.</summary>
public sealed class DeploymentController : KeyedController
{
    private readonly ILister<Deployment> _deployments;
    private readonly OwnedObjects<Deployment, ReplicaSet> _sets;
    private readonly ILister<Pod> _pods;
    private readonly DeploymentWriter _writer;

    public DeploymentController(ControllerContext context)
        : base(context, "deployment-controller")
    {
        var deployments = Watch<Deployment>();
        var pods = Watch<Pod>();
        (_deployments, _pods) = (deployments.Lister, pods.Lister);
        _sets = WatchOwned<Deployment, ReplicaSet>(d => d.Spec?.Selector);
        var creation = context.Policy.NewCreationPolicy(context.Time);
        deployments.AddHandler(deleted: creation.Forget);
        _writer = new DeploymentWriter(Client, Events, creation);
        EnqueueOnChange(deployments);
        pods.AddHandler(deleted: PodDeleted);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_deployments.Get(key) is not { } deployment) return;
        if (deployment.Spec?.Selector is null or { MatchLabels: null or { Count: 0 }, MatchExpressions: null or { Count: 0 } })
        {
            Events.Event(deployment, "Warning", "SelectingAll", "This deployment is selecting all pods. A non-empty selector is required.");
            var observed = (deployment.Status ?? new DeploymentStatus()) with { ObservedGeneration = deployment.Metadata?.Generation };
            await _writer.ApplyAsync(deployment, new DeploymentActions { Status = observed }, cancellationToken);
            return;
        }
        var (owned, _) = await _sets.ClaimAsync(deployment, cancellationToken);
        var actions = DeploymentPlan.For(deployment, owned, RunningPods(owned), Now);
        TraceStep.Current?.About("Deployment", deployment.Namespace, deployment.Name).Say(owned.Count == 0
            ? $"Finds no ReplicaSet for Deployment {deployment.Name}, and plans one."
            : $"Compares Deployment {deployment.Name} with its ReplicaSets, and plans the next step of the rollout.");
        await _writer.ApplyAsync(deployment, actions, cancellationToken);
        EnqueueAt(key, actions.CheckAgainAt);
    }

    private Dictionary<string, int> RunningPods(IReadOnlyList<ReplicaSet> sets) =>
        sets.ToDictionary(s => s.Uid, s => _pods.OwnedBy(s).Count(p => !p.IsTerminal), StringComparer.Ordinal);

    /// <summary>Recreate waits until the last old pod is gone, which its ReplicaSet's status may not show any more.</summary>
    private void PodDeleted(Pod pod)
    {
        if (pod.ControllerRef is { } reference && _sets.Lister.Get(pod.Namespace, reference.Name) is { } set
            && _sets.OwnerOf(set) is { } deployment
            && !RolloutBounds.IsRolling(deployment)) Queue.Add(deployment.Key);
    }
}
