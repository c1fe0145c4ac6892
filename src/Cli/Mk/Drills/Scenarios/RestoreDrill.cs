using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The store is restored from a backup, while all other components keep running with what they know.</summary>
internal static class RestoreDrill
{
    private static readonly App Deleted = new("in-backup");
    private static readonly App Added = new("after-backup");

    public static Drill Drill { get; } = new("restore", "The store is lost, and restored from a backup", """
        The whole cluster goes back by some seconds, to the moment of the backup. All components still know the newer
        state. The restored store refuses to continue their watches, so they list again, and none stays stale.
        """,
        async drill =>
        {
            var (file, stores) = (Path.Combine(drill.Cluster.Paths.Root, "drill.db"), string.Join(' ', drill.Names(ProcessKind.Store)));
            var deleted = await drill.ServeAsync(Deleted);
            var backup = drill.Now;
            await drill.SeenAsync($"`mk store snapshot save {file}`", drill.Says($"store snapshot save \"{file}\"", "Snapshot saved"));
            var added = await drill.ServeAsync(Added);
            await drill.DeleteAsync(Deleted);
            await drill.SeenAsync($"\"{Deleted.Name}\" is deleted", async () => await drill.GetAsync(deleted) is null);
            await drill.BreakAsync($"kill {stores}");
            await drill.DetectedAsync("writes are refused", drill.Fails(RequestKind.Write));
            drill.Load.RollBack(backup);
            await drill.RepairAsync($"store snapshot restore \"{file}\"", $"start {stores}");
            await drill.RecoveredAsync("writes succeed", drill.Works(RequestKind.Write));
            File.Delete(file);
            await drill.RecoveredAsync("all watches have listed again",
                () => Task.FromResult(drill.Load.Watches.All(w => w.RepeatedLists > 0)));
            // The kubelet has to start the pod again, the controller manager to update the endpoints, and the proxy its rules.
            await drill.RecoveredAsync($"\"{Deleted.Name}\" responds again", drill.Responds(deleted));
            await drill.RecoveredAsync($"\"{Added.Name}\" is gone",
                async () => (await drill.PodsAsync(Added)).Count == 0 && await drill.GetAsync(added) is null);
            await drill.RecoveredAsync("a new Deployment becomes available", drill.Deploys("after-restore"));
        });
}
