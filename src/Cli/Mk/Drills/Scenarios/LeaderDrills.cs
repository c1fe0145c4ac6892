using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The leading scheduler and controller manager are killed, paused for longer than their lease, and cut off.</summary>
internal static class LeaderDrills
{
    public static IReadOnlyList<Drill> All { get; } =
        [.. Of("scheduler", ProcessKind.Scheduler), .. Of("controller-manager", ProcessKind.ControllerManager)];

    private static IEnumerable<Drill> Of(string name, ProcessKind kind) =>
        new[] { Killed(name, kind), Paused(name, kind), CutOff(name, kind) }.Select(d => d with { NeedsSeveral = kind });

    private static Drill Killed(string name, ProcessKind kind) => new($"{name}-leader", $"The leading {Words(name)} is killed", """
        It cannot give back its lease, so the standby takes over when that expires, within 15 seconds. Until then new
        pods wait; running ones are not affected.
        """,
        async drill => await drill.RepairAsync($"start {await DeposeAsync(drill, kind, "kill")}"));

    private static Drill Paused(string name, ProcessKind kind) => new($"{name}-paused", $"The leading {Words(name)} freezes for longer than its lease", """
        The standby takes over. The old leader does not know that time has passed. Nevertheless it writes nothing when
        it continues, because each write needs a lease that is still valid.
        """,
        async drill =>
        {
            var old = await DeposeAsync(drill, kind, "pause");
            // With all others paused, whatever is done for this Deployment is done by the old leader.
            var others = string.Join(' ', drill.Names(kind).Where(n => n != old));
            var work = new App($"work-for-{old}");
            await drill.BreakAsync($"pause {others}");
            await drill.ApplyAsync(work);
            await drill.RepairAsync($"resume {old}");
            await drill.UntilAsync($"{old} handles a new Deployment", () => IsHandledAsync(drill, kind, work));
            drill.Check($"{old} left a new Deployment alone until it held the lease again", await drill.LeaderAsync(kind) == old);
            await drill.RepairAsync($"resume {others}");
        });

    private static Drill CutOff(string name, ProcessKind kind) => new($"{name}-cut", $"The leading {Words(name)} is cut off", """
        It cannot renew its lease, so it stops working before the standby takes over: there are never two leaders. When
        it is connected again, it is a standby.
        """,
        async drill =>
        {
            var old = await DeposeAsync(drill, kind, "cut");
            await drill.RepairAsync($"heal {old}");
            await drill.SeenAsync($"{old} is a standby", async () => await drill.StatusAsync(old) is { IsHealthy: true, Role: "standby" });
        });

    /// <summary>Breaks the leader, waits until a standby does its work, and returns the old leader.</summary>
    private static async Task<string> DeposeAsync(DrillRun drill, ProcessKind kind, string fault)
    {
        var leader = await drill.LeaderAsync(kind);
        await drill.BreakAsync($"{fault} {leader}");
        await drill.DetectedAsync("the standby leads", drill.LeaderIsNot(leader));
        await drill.RecoveredAsync("a new Deployment becomes available", drill.Deploys($"after-{fault}-{leader}"));
        return leader;
    }

    /// <summary>Whether the component has made its first write for a Deployment: a binding, or a ReplicaSet.</summary>
    private static async Task<bool> IsHandledAsync(DrillRun drill, ProcessKind kind, App app) => kind == ProcessKind.Scheduler
        ? (await drill.PodsAsync(app)).Any(p => p.Spec?.NodeName is { Length: > 0 } && p.Metadata?.DeletionTimestamp is null)
        : (await drill.Client.Resource<ReplicaSet>().ListAsync(DrillWorkload.Namespace, new ListOptions { LabelSelector = app.Selector },
            drill.CancellationToken)).Items.Count > 0;

    private static string Words(string name) => name.Replace('-', ' ');
}
