using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The control plane is down for much longer than nodes may be silent, and a container keeps crashing.</summary>
internal static class OutageDrill
{
    private const int Crashes = 3;

    /// <summary>The server responds to <c>/start</c> with a text that is new at each start, and ends at a request to crash.</summary>
    private static readonly App Fragile = new("fragile")
    {
        Script = typeof(OutageDrill).Assembly.ReadText("fragile-server.sh"),
    };

    public static Drill Drill { get; } = Of(TimeSpan.FromMinutes(10));

    public static Drill Of(TimeSpan outage) => new("outage", $"No control plane for {Age.Short(outage)}, while a container crashes", """
        A kubelet needs nobody to restart a container, and the Services keep their rules. When the control plane is
        back, all heartbeats are old. It must not take this for a failure of all nodes and evict their pods.
        """,
        async drill =>
        {
            var url = await drill.ServeAsync(Fragile);
            var pod = (await drill.PodsAsync(Fragile))[0].Metadata!.Uid;
            await drill.BreakAsync($"kill {drill.ControlPlane}");
            var begin = drill.Now;
            await drill.DetectedAsync("writes fail", drill.Fails(RequestKind.Write));
            for (var crash = 1; crash <= Crashes; crash++)
            {
                await CrashAsync(drill, url);
                await drill.StayAsync(begin + (outage * crash / Crashes) - drill.Now);
            }

            await drill.SeenAsync("the Service responds", drill.Works(RequestKind.Service));
            await drill.RepairAsync($"start {drill.ControlPlane}");
            await drill.RecoveredAsync("a new Deployment becomes available", drill.Deploys("after-outage"));
            await drill.SeenAsync($"the API shows the same pod, with {Crashes} restarts", async () =>
                await drill.PodsAsync(Fragile) is [{ Status.ContainerStatuses: [{ RestartCount: Crashes }] } now]
                && now.Metadata!.Uid == pod);
            // Long enough for the node controller to look at the nodes, and for the toleration of the pods to end.
            await drill.StayAsync(TimeSpan.FromSeconds(10));
        });

    private static async Task CrashAsync(DrillRun drill, Uri url)
    {
        var (start, crash) = (new Uri(url, "start"), new Uri(url, "cgi-bin/crash"));
        var before = await drill.ReadAsync("the container responds", () => drill.GetAsync(start));
        await drill.BreakAsync($"curl {crash}", () => drill.GetAsync(crash));
        await drill.SeenAsync("the kubelet has restarted the container",
            async () => await drill.GetAsync(start) is { } now && now != before);
    }
}
