using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>Failures of store members.</summary>
public static class StoreDrills
{
    public static Drill LeaderKilled { get; } = new("store-leader", "The leader of the store is killed", """
        The other members elect a leader within two seconds. Until then writes wait. None that was acknowledged is
        lost.
        """,
        drill => LoseLeaderAsync(drill, "kill", "start"))
    {
        NeedsSeveral = ProcessKind.Store,
    };

    public static Drill FollowerKilled { get; } = new("store-follower", "A follower of the store is killed", """
        The others are still a majority, so there is no election, and clients hardly notice. When the follower is back,
        the leader sends it what it has missed.
        """,
        async drill =>
        {
            var leader = await drill.LeaderAsync(ProcessKind.Store);
            var follower = drill.Names(ProcessKind.Store).First(m => m != leader);
            await drill.BreakAsync($"kill {follower}");
            var writes = drill.Works(RequestKind.Write);
            await drill.DetectedAsync("its health check fails", drill.IsNotHealthy(follower));
            await drill.RecoveredAsync("writes succeed", writes);
            await drill.StayAsync(TimeSpan.FromSeconds(2));
            var missed = await NumberAsync(drill, leader, "logIndex");
            await drill.RepairAsync($"start {follower}");
            await drill.SeenAsync($"{follower} has caught up", async () => await NumberAsync(drill, follower, "logIndex") > missed);
        })
    {
        NeedsSeveral = ProcessKind.Store,
    };

    public static Drill LeaderPaused { get; } = new("store-paused", "The leader of the store freezes, and continues later", """
        A frozen process keeps its connections, so only its silence gives it away. Another member takes over. When the
        old leader continues, it learns of the newer term and follows.
        """,
        drill => LoseLeaderAsync(drill, "pause", "resume"))
    {
        NeedsSeveral = ProcessKind.Store,
    };

    public static Drill LeaderCutOff { get; } = new("store-cut", "The leader of the store is cut off from everybody", """
        It cannot commit anything without a majority, so it steps down. The others elect a leader, and the API servers
        use them.
        """,
        drill => LoseLeaderAsync(drill, "cut", "heal"))
    {
        NeedsSeveral = ProcessKind.Store,
    };

    public static Drill SlowDisk { get; } = new("store-slow-disk", "The disk of the store's leader becomes slow", """
        A write is acknowledged when two of three members have it on disk, so one slow disk hardly matters. The leader
        hands over if its disk stalls.
        """,
        async drill =>
        {
            var leader = await drill.LeaderAsync(ProcessKind.Store);
            await drill.BreakAsync($"slow-disk {leader}");
            await drill.DetectedAsync("its writes take more than 100 ms",
                async () => await NumberAsync(drill, leader, "diskSeconds") > 0.1);
            await drill.RecoveredAsync("writes succeed", drill.Works(RequestKind.Write));
            await drill.StayAsync(TimeSpan.FromSeconds(5));
            await drill.RepairAsync($"heal {leader}");
        })
    {
        SlowsDisk = true,
    };

    public static Drill QuorumLost { get; } = new("store-quorum", "The store loses its majority", """
        Without a majority nothing can be written, and clients are told so at once. `kubectl get` is answered from the
        cache, and the pods and their traffic continue: nobody notices but those who want to change something. When one member
        returns, writes succeed.
        """,
        async drill =>
        {
            var leader = await drill.LeaderAsync(ProcessKind.Store);
            var lost = MembersToLose(leader, drill.Names(ProcessKind.Store));
            await drill.BreakAsync($"kill {string.Join(' ', lost)}");
            await drill.DetectedAsync("writes are refused", drill.Fails(RequestKind.Write));
            await drill.SeenAsync("reads are answered", drill.Works(RequestKind.Read));
            await drill.SeenAsync("the Service responds", drill.Works(RequestKind.Service));
            await drill.RepairAsync($"start {lost[^1]}");
            await drill.RecoveredAsync("writes succeed", drill.Works(RequestKind.Write));
        });

    /// <summary>The fewest members, the leader first, without which the others are not a majority.</summary>
    public static IReadOnlyList<string> MembersToLose(string leader, IReadOnlyList<string> members) =>
        [leader, .. members.Where(m => m != leader).Take((members.Count - 1) / 2)];

    private static async Task<double> NumberAsync(DrillRun drill, string member, string name) =>
        (await drill.StatusAsync(member)).Numbers.GetValueOrDefault(name);

    private static async Task LoseLeaderAsync(DrillRun drill, string fault, string repair)
    {
        var leader = await drill.LeaderAsync(ProcessKind.Store);
        await drill.BreakAsync($"{fault} {leader}");
        await drill.DetectedAsync("another member leads", drill.LeaderIsNot(leader));
        await drill.RecoveredAsync("writes succeed", drill.Works(RequestKind.Write));
        await drill.RepairAsync($"{repair} {leader}");
    }
}
