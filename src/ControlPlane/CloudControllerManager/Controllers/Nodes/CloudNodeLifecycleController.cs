using MiniKube.ControlPlane.CloudControllerManager.Logging;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.Nodes;

/// <summary>Asks the cloud about nodes that are not ready: deletes a node whose instance is gone, and taints one whose instance is shut
/// down.</summary>
public sealed class CloudNodeLifecycleController : KeyedController
{
    private readonly IInstances _instances;
    private readonly TimeSpan _period;
    private readonly ILister<Node> _nodes;

    public CloudNodeLifecycleController(ControllerContext context, IInstances instances, TimeSpan period)
        : base(context, "cloud-node-lifecycle-controller")
    {
        (_instances, _period) = (instances, period);
        var nodes = Watch<Node>();
        _nodes = nodes.Lister;
        nodes.AddHandler(n => Queue.Add(n.Name),
            (before, n) => { if (before.IsReady != n.IsReady) Queue.Add(n.Name); });
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_nodes.Get(key) is not { IsBeingDeleted: false } node) return;
        if (node.IsReady)
        {
            await TaintAsync(node, isShutDown: false, cancellationToken);
            return;
        }

        if (NodePlan.MayBeUnknown(node, Now))
        {
            EnqueueAfter(key, _period);
            return;
        }

        try
        {
            var instance = await _instances.GetAsync(CloudNode.Of(node), cancellationToken);
            if (instance.State == InstanceState.Deleted) await DeleteAsync(node, cancellationToken);
            else if (instance.State != InstanceState.Foreign)
                await TaintAsync(node, instance.State == InstanceState.ShutDown, cancellationToken);
        }
        catch (CloudException e)
        {
            Log.InstanceUnknown(key, e.Message);
        }

        EnqueueAfter(key, _period);
    }

    private async Task TaintAsync(Node node, bool isShutDown, CancellationToken cancellationToken)
    {
        if (NodePlan.ShutDown(node, isShutDown, Now) is { } patch)
            await Client.Resource<Node>().PatchAsync(null, node.Name, PatchKind.Merge, patch, null, cancellationToken);
    }

    private async Task DeleteAsync(Node node, CancellationToken cancellationToken)
    {
        Log.DeletingNode(node.Name);
        Events.Event(node, "Normal", "DeletingNode", $"Deleting node {node.Name} because it does not exist in the cloud provider");
        var options = new DeleteOptions { Preconditions = new Preconditions { Uid = node.Uid } };
        try
        {
            await Client.Resource<Node>().DeleteAsync(null, node.Name, options, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It is gone, or a new node has its name.
        }
        catch (StatusException e)
        {
            Events.Event(node, "Warning", "DeletingNodeFailed", $"Failed deleting node {node.Name}: {e.Message}");
            throw;
        }
    }
}
