using MiniKube.ControlPlane.CloudControllerManager.Logging;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.Nodes;

/// <summary>Initializes new nodes with what the cloud knows about their instances, and keeps that up to date.</summary>
public sealed class CloudNodeController : KeyedController
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly IInstances _instances;
    private readonly TimeSpan _period;
    private readonly ILister<Node> _nodes;

    public CloudNodeController(ControllerContext context, IInstances instances, TimeSpan period)
        : base(context, "cloud-node-controller")
    {
        (_instances, _period) = (instances, period);
        var nodes = Watch<Node>();
        _nodes = nodes.Lister;
        nodes.AddHandler(n => Queue.Add(n.Name), (_, n) => { if (NodePlan.HasTaint(n, Taints.CloudUninitialized)) Queue.Add(n.Name); });
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_nodes.Get(key) is not { IsBeingDeleted: false } node) return;
        try
        {
            var instance = await _instances.GetAsync(CloudNode.Of(node), cancellationToken);
            var isKnown = instance.State is InstanceState.Running or InstanceState.ShutDown;
            if (isKnown) await UpdateAsync(node, instance, cancellationToken);
            // Some clouds list a new instance only after its node has registered. Until then, the node stays tainted.
            EnqueueAfter(key, isKnown || !NodePlan.HasTaint(node, Taints.CloudUninitialized) ? _period : RetryDelay);
        }
        catch (CloudException e)
        {
            Log.InstanceUnknown(key, e.Message);
            EnqueueAfter(key, RetryDelay);
        }
    }

    private async Task UpdateAsync(Node node, CloudInstance instance, CancellationToken cancellationToken)
    {
        var nodes = Client.Resource<Node>();
        // The taint is removed last: pods may need the addresses.
        if (NodePlan.Addresses(node, instance) is { } status)
            node = await nodes.PatchAsync(null, node.Name, PatchKind.Merge, status, "status", cancellationToken);
        if (NodePlan.Initialize(node, instance) is not { } patch) return;
        await nodes.PatchAsync(null, node.Name, PatchKind.Merge, patch, null, cancellationToken);
        if (NodePlan.HasTaint(node, Taints.CloudUninitialized)) Events.Event(node, "Normal", "Synced", "Node synced successfully");
    }
}
