using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The control plane dies when a rollout is at 60%.</summary>
internal static class RolloutDrill
{
    /// <summary>The rollout waits after each pod, so that it cannot end before the control plane is dead.</summary>
    private static readonly App Old = new("shop") { Replicas = 5, MinReadySeconds = 3 };
    private static readonly App New = Old with { Version = 2 };

    public static Drill Drill { get; } = new("rollout", "The control plane dies at 60% of a rollout", """
        Two versions serve side by side, and nobody can finish the rollout or roll it back. When the control plane is
        back, the rollout continues by itself.
        """,
        async drill =>
        {
            var url = await drill.ServeAsync(Old);
            await drill.ApplyAsync(New);
            await drill.SeenAsync("3 of 5 pods run version 2",
                async () => (await drill.PodsAsync(New)).Count(p => p.IsReady && p.Spec!.Containers![0].Image == New.Image) >= 3);
            await drill.BreakAsync($"kill {drill.ControlPlane}");
            await drill.DetectedAsync("writes fail, so there is no rollback", drill.Fails(RequestKind.Write));
            await drill.SeenAsync("some clients get version 1", drill.Responds(url, "version 1"));
            await drill.SeenAsync("others get version 2", drill.Responds(url, "version 2"));
            await drill.RepairAsync($"start {drill.ControlPlane}");
            await drill.RecoveredAsync("the rollout is complete", drill.IsRolledOut(New));
        });
}
