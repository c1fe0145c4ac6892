using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>One process of a node dies. It is the node where the requests of the load arrive.</summary>
internal static class NodeProcessDrills
{
    private static readonly string Node = ClusterNetwork.NodeName(1);
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(3);

    public static Drill Kubelet { get; } = new("kubelet", "A kubelet dies", """
        Its containers continue, and so does their traffic, but no new pod starts on the node. A new kubelet takes over
        the running containers without restarting them.
        """,
        drill => StartsNoPodAsync(drill, $"kubelet-{Node}", "its health check fails", drill.IsNotHealthy($"kubelet-{Node}")));

    public static Drill Containerd { get; } = new("containerd", "The container runtime of a node dies", """
        Each container has a shim that does not need containerd, so they all continue. The kubelet reports the node as
        not Ready, and cannot start pods. A new containerd finds the running containers.
        """,
        drill => StartsNoPodAsync(drill, $"containerd-{Node}", $"{Node} is not Ready", drill.IsNotReady(Node)));

    public static Drill Proxy { get; } = new("proxy", "The proxy of a node dies", """
        Traffic does not pass through the proxy, but follows the rules that it has left in the kernel. So existing
        Services work, and new ones do not until the proxy is back.
        """,
        async drill =>
        {
            var (proxy, app) = ($"proxy-{Node}", new App("without-proxy"));
            await drill.BreakAsync($"kill {proxy}");
            await drill.DetectedAsync("its health check fails", drill.IsNotHealthy(proxy));
            await drill.SeenAsync("a new Deployment becomes available", drill.Deploys(app.Name));
            var url = await drill.ExposeAsync(app);
            await drill.StayAsync(Wait);
            drill.Check($"its new Service does not respond at {Node}", await drill.GetAsync(url) is null);
            await drill.SeenAsync("the old Service responds", drill.Works(RequestKind.Service));
            await drill.RepairAsync($"start {proxy}");
            await drill.RecoveredAsync("the new Service responds", drill.Responds(url));
        });

    private static async Task StartsNoPodAsync(DrillRun drill, string process, string symptom, Func<Task<bool>> isNoticed)
    {
        var (app, broken) = (new App($"without-{process}") { Node = Node }, drill.Now);
        await drill.BreakAsync($"kill {process}");
        await drill.DetectedAsync(symptom, isNoticed);
        await drill.ApplyAsync(app);
        await drill.SeenAsync("a new pod is created", async () => (await drill.PodsAsync(app)).Count > 0);
        await drill.StayAsync(Wait);
        drill.Check($"it does not start on {Node}", !(await drill.PodsAsync(app)).Any(p => p.IsReady));
        await drill.SeenAsync("the Service responds", drill.Works(RequestKind.Service));
        await drill.RepairAsync($"start {process}");
        await drill.BackAsync(process, broken);
        await drill.RecoveredAsync("the new pod is ready", drill.IsRolledOut(app));
    }
}
