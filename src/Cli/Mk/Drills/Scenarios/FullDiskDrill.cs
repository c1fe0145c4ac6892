using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The store's disk fills up, with the symptoms and the recovery that operators of real clusters have reported.</summary>
internal static class FullDiskDrill
{
    public static Drill Drill { get; } = new("store-disk-full", "The disks of the store fill up, one after the other", """
        A member with a full disk steps aside, and the others go on. Once they are no majority, the NOSPACE alarm is
        raised, and the whole store refuses writes: `kubectl apply` fails, while `kubectl get` and all dashboards look as
        usual. To recover, make space, compact, defragment, and disarm the alarm.
        """,
        async drill =>
        {
            var leader = await drill.LeaderAsync(ProcessKind.Store);
            var full = StoreDrills.MembersToLose(leader, drill.Names(ProcessKind.Store));
            if (full.Count > 1)
            {
                await drill.BreakAsync($"fill-disk {leader}");
                await drill.SeenAsync("another member leads", drill.LeaderIsNot(leader));
                await drill.SeenAsync("writes succeed", drill.Works(RequestKind.Write));
            }

            await drill.BreakAsync($"fill-disk {string.Join(' ', full.Count > 1 ? full.Skip(1) : full)}");
            await drill.DetectedAsync("`mk store alarms list` shows NOSPACE", drill.Says("store alarms list", "NOSPACE"));
            await drill.SeenAsync("writes are refused", drill.Fails(RequestKind.Write));
            await drill.SeenAsync("reads are answered, and show all pods as ready",
                async () => (await drill.PodsAsync(App.Web)).Count(p => p.IsReady) >= App.Web.Replicas);
            await drill.SeenAsync("the Service responds", drill.Works(RequestKind.Service));
            await drill.RepairAsync($"heal {string.Join(' ', full)}", "store compact", "store defrag", "store alarms disarm");
            await drill.RecoveredAsync("writes succeed", drill.Works(RequestKind.Write));
            await drill.SeenAsync("no alarm is left", drill.Says("store alarms list", "no alarms"));
        });
}
