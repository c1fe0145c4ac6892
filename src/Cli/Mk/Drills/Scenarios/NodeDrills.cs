using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>A node dies with its containers, or is only cut off. The control plane cannot tell one from the other.</summary>
internal static class NodeDrills
{
    public static Drill Dies { get; } = new("node-lost", "A node dies", """
        Its last heartbeat is 50 seconds old before the cluster believes it. Until then the Service sends some requests
        to a pod that no longer exists. Then it leaves that pod out, and the pod is replaced on another node.
        """,
        async drill =>
        {
            var node = await ChooseAsync(drill);
            // A machine without power does not even refuse connections.
            await drill.BreakAsync($"cut {node}");
            await drill.BreakAsync($"kill {node}");
            await ReplacedAsync(drill, node);
            await drill.RepairAsync($"heal {node}", $"start {node}");
            await ReturnedAsync(drill, node);
        })
    {
        NeedsSeveral = ProcessKind.Kubelet,
    };

    public static Drill CutOff { get; } = new("node-cut", "A node is cut off from the network", """
        To the control plane it looks dead, so its pods are replaced. But they still run, and stay Terminating, because
        only their kubelet can confirm their end. It stops them when the node is connected again.
        """,
        async drill =>
        {
            var node = await ChooseAsync(drill);
            await drill.BreakAsync($"cut {node}");
            await ReplacedAsync(drill, node);
            await drill.SeenAsync($"the pod on {node} is Terminating", () => IsTerminatingAsync(drill, node));
            await drill.RepairAsync($"heal {node}");
            await ReturnedAsync(drill, node);
        })
    {
        NeedsSeveral = ProcessKind.Kubelet,
    };

    /// <summary>A node with a pod of the Service, but not the first, where the requests of the load arrive.</summary>
    private static async Task<string> ChooseAsync(DrillRun drill)
    {
        var node = await drill.ReadAsync("a pod of the Service runs on another node than the first", async () =>
            (await drill.PodsAsync(App.Web)).Select(p => p.Spec?.NodeName).Where(n => n != ClusterNetwork.NodeName(1)).Max());
        drill.LostNodes.Add(node);
        return node;
    }

    private static async Task ReplacedAsync(DrillRun drill, string node)
    {
        await drill.DetectedAsync($"{node} is not Ready", drill.IsNotReady(node));
        await drill.RecoveredAsync("three pods are ready on the other nodes",
            async () => (await drill.PodsAsync(App.Web)).Count(p => p.Spec?.NodeName != node && p.IsReady) >= App.Web.Replicas);
        await drill.SeenAsync("the Service responds", drill.Works(RequestKind.Service));
    }

    /// <summary>The restarts of the node's pods must have been reported before the next drill counts them.</summary>
    private static async Task ReturnedAsync(DrillRun drill, string node)
    {
        await drill.SeenAsync("the kubelet has removed the old pod", async () => !await IsTerminatingAsync(drill, node));
        var onNode = new ListOptions { FieldSelector = $"spec.nodeName={node}" };
        await drill.SeenAsync($"the add-ons on {node} are ready", async () =>
            (await drill.Client.Resource<Pod>().ListAsync("kube-system", onNode, drill.CancellationToken)).Items
                .All(p => p.IsReady || p.IsTerminal));
    }

    private static async Task<bool> IsTerminatingAsync(DrillRun drill, string node) =>
        (await drill.PodsAsync(App.Web)).Any(p => p.Spec?.NodeName == node && p.Metadata?.DeletionTimestamp is not null);
}
