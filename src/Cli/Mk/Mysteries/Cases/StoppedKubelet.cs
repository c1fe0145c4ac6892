using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class StoppedKubelet() : Mystery("monday-morning", Grade.Easy, "An application is down, and nobody has touched it")
{
    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            `http://{cast.App}` in the namespace `{cast.Namespace}` has stopped responding, and we have not deployed anything since Friday.
            Please do not move it: its license is tied to the machine.
            """,
        Hints =
        [
            "If the application has not changed, look at what it runs on.",
            $"See the conditions in `kubectl describe node {cast.Node}`. Who should report them? `mk ssh {cast.Node}` takes you there.",
            $"The kubelet of {cast.Node} is stopped. Start it there with `systemctl start kubelet`.",
        ],
        Cause = $"""
            An update stopped the kubelet of {cast.Node}, and did not start it again. The containers kept running, but the node's Lease was
            not renewed. So the node controller marked the node and its pods as not ready, which took the pods out of their Services.
            After five minutes, it also evicts them.
            """,
        Investigation =
            [cast.Kubectl("get pods -o wide"), "kubectl get nodes", $"mk ssh {cast.Node} -- 'systemctl status kubelet; crictl ps'"],
        Repair = [$"mk ssh {cast.Node} -- systemctl start kubelet"],
    };

    /// <summary>The pods of the node are evicted after five minutes, so it must have none of the user's. The node of the metrics
    /// server is avoided, because kubectl would warn of its failure.</summary>
    public override IEnumerable<Node> Victims(IReadOnlyList<Node> nodes, ILookup<string?, Pod> pods) => nodes
        .Where(n => nodes.Count > 1 && pods[n.Name].All(LosesNothing))
        .GroupBy(n => pods[n.Name].Any(p => p.Name.StartsWith("metrics-server-", StringComparison.Ordinal)))
        .OrderBy(group => group.Key).Take(1).SelectMany(group => group);

    public override async Task BreakAsync(Scene scene)
    {
        await scene.ServeAsync(App(scene));
        await Kubelet(scene).StopAsync(scene.CancellationToken);
        var pods = await scene.Client.Resource<Pod>().ListAsync(null, null, scene.CancellationToken);
        if (pods.Items.Any(p => p.Spec?.NodeName == scene.Cast.Node && p.Namespace != scene.Cast.Namespace && !LosesNothing(p)))
            throw new CommandException("a new pod of yours is in the way; start the mystery again");
        await scene.UntilAsync(async () => await scene.NodeAsync() is { IsReady: false } && await scene.CheckAsync(App(scene)) is not null);
    }

    public override async Task<string?> CheckAsync(Scene scene) => await scene.CheckServiceAsync(App(scene))
        ?? Reasons.Unless(Kubelet(scene).IsRunning && await scene.NodeAsync() is { IsReady: true }, Reasons.Cause);

    /// <summary>A kubelet registers only when it starts, so it is restarted if the learner has deleted its Node.</summary>
    public override async Task RestoreObjectsAsync(Scene scene)
    {
        if (await scene.NodeAsync() is not null) return;
        await Kubelet(scene).StopAsync(scene.CancellationToken);
        await Kubelet(scene).StartAsync(scene.CancellationToken);
    }

    private static bool LosesNothing(Pod pod) => MirrorPod.Is(pod) || pod.Metadata?.OwnerReferences is [{ Kind: "DaemonSet" }]
        || (pod.Namespace == "kube-system" && pod.Spec?.Containers?[0].Image?.Contains("/mk-addons:", StringComparison.Ordinal) == true);

    private static ClusterProcess Kubelet(Scene scene) => scene.Cluster.Process("kubelet-" + scene.Cast.Node);

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 1).On(scene.Cast.Node);
}
