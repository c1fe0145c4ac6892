using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The failure that nobody notices: all members of the store are down.</summary>
internal static class FrozenDrill
{
    public static Drill Drill { get; } = new("frozen", "The whole store dies, and pods keep running", """
        Pods run, traffic flows and `kubectl get` is answered from the cache, so nobody is alerted; but nothing can be
        deployed, scaled or rolled back. `mk doctor` names the cause within seconds.
        """,
        async drill =>
        {
            var stores = string.Join(' ', drill.Names(ProcessKind.Store));
            await drill.BreakAsync($"kill {stores}");
            var writesFail = drill.Fails(RequestKind.Write);
            await drill.DetectedAsync("`mk doctor` names the cause and the repair", drill.Says("doctor", $"mk start {stores}"));
            await drill.SeenAsync("writes are refused", writesFail);
            await drill.SeenAsync("reads are answered", drill.Works(RequestKind.Read));
            await drill.SeenAsync("the Service responds", drill.Works(RequestKind.Service));
            await drill.RepairAsync($"start {stores}");
            await drill.RecoveredAsync("a new Deployment becomes available", drill.Deploys("after-frozen"));
        });
}
