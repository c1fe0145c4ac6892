using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Cluster.Faults;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>Random faults, one after the other, for some minutes.</summary>
internal static class ChaosDrill
{
    /// <summary>The load keeps some bytes for each request and event, so its memory is bounded by this.</summary>
    public const int MostMinutes = 240;

    public static Drill Of(int seed, TimeSpan duration) => new("chaos", $"Random faults for {duration.TotalMinutes:0.#} minutes, seed {seed}", """
        After each repair, clients can write and use the Service again. At the end the operations of concurrent clients
        are linearizable, every watch has reported each change once and in order, no acknowledged write is lost, and no
        pod was restarted.
        """,
        async drill =>
        {
            var end = drill.Now + duration;
            var obstacle = drill.Cluster.Faults.FindSlowDiskObstacle();
            if (obstacle is not null) drill.Check($"slow disks are skipped: {obstacle}", holds: true);
            foreach (var step in ChaosSchedule.Draw(seed, [.. drill.Processes]).Where(s => obstacle is null || !s.SlowsDisk))
            {
                var broken = drill.Now;
                if (broken >= end) return;
                await drill.BreakAsync(step.Break);
                await drill.StayAsync(step.Hold);
                await drill.RepairAsync(step.Repair);
                await drill.RecoveredAsync("writes succeed", drill.Works(RequestKind.Write));
                await drill.RecoveredAsync("the Service responds", drill.Works(RequestKind.Service));
                foreach (var name in step.Repair.Split(' ').Skip(1)) await drill.BackAsync(name, broken);
            }
        })
    {
        Watches = 20,
    };
}
