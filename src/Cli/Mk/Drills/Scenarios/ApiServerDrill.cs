using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The API servers die one after the other and then all at once, while many clients watch.</summary>
internal static class ApiServerDrill
{
    public static Drill Drill { get; } = new("apiservers", "The API servers die under 200 watches", """
        API servers keep no state. Their clients connect to another one through the load balancer, and continue each
        watch where it was interrupted: no event is missed or reported twice, and nobody has to list everything again.
        """,
        async drill =>
        {
            var servers = drill.Names(ProcessKind.ApiServer);
            await drill.UntilAsync("all watches have begun", drill.WatchesAreCurrent());
            foreach (var server in servers.Count > 1 ? servers : [])
            {
                await drill.BreakAsync($"kill {server}");
                await ContinuesAsync(drill);
                await drill.RepairAsync($"start {server}");
                await drill.SeenAsync($"{server} is ready", drill.IsHealthy(server));
            }

            await drill.BreakAsync($"kill {string.Join(' ', servers)}");
            await drill.DetectedAsync("writes fail", drill.Fails(RequestKind.Write));
            await drill.RepairAsync($"start {string.Join(' ', servers)}");
            await ContinuesAsync(drill);
            drill.Check("no client had to list again", drill.Load.Watches.All(w => w.RepeatedLists == 0));
        })
    {
        Watches = 200,
    };

    private static async Task ContinuesAsync(DrillRun drill)
    {
        await drill.RecoveredAsync("writes succeed", drill.Works(RequestKind.Write));
        await drill.RecoveredAsync("all watches report these writes", drill.WatchesAreCurrent());
    }
}
