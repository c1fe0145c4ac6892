using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>A change of a machine whose progress cannot be told from its other files.</summary>
public enum MachineChange
{
    None,

    /// <summary>A backup is being restored. Nothing depends on the result yet, so the next attempt starts over.</summary>
    Restore,

    /// <summary>A backup is restored, and the machine has not been ready since.</summary>
    StartAfterRestore,

    /// <summary>The spec may have a new address that the cluster does not know yet.</summary>
    Move,

    /// <summary>The store may have been recovered, while the cluster still lists the lost machines.</summary>
    Recover,

    /// <summary>The machine's keys and data are being deleted.</summary>
    Clear,
}

/// <summary>Notes a <see cref="MachineChange"/> durably in the state folder, so that repeating its command can finish it.</summary>
public static class UnfinishedChange
{
    internal const string FileName = "unfinished";

    public static MachineChange Read(ClusterPaths paths) =>
        Enum.TryParse(RegularFiles.ReadEnd(FileOf(paths))?.Split('\n')[0], out MachineChange change) ? change : MachineChange.None;

    /// <param name="subject">What the command was given, such as the source of a restore.</param>
    public static void Begin(ClusterPaths paths, MachineChange change, string subject = "") =>
        PemFiles.WritePublic(FileOf(paths), $"{change}\n{subject}");

    /// <summary>Whether exactly this change is noted.</summary>
    public static bool Is(ClusterPaths paths, MachineChange change, string subject) =>
        RegularFiles.ReadEnd(FileOf(paths)) == $"{change}\n{subject}";

    /// <summary>Does nothing if another change is noted, or none.</summary>
    public static void End(ClusterPaths paths, MachineChange change)
    {
        if (Read(paths) != change) return;
        File.Delete(FileOf(paths));
        DurableFiles.SyncFolder(paths.Root);
    }

    /// <summary>What keeps the machine from being started, and the way on; null if nothing does.</summary>
    public static (string What, string Fix)? Describe(ClusterPaths paths) => Read(paths) switch
    {
        MachineChange.Restore => ("a restore on this machine was interrupted", "repeat it, or undo it with `mk reset`"),
        MachineChange.Move => ("the move of this machine to another address was interrupted", "repeat it: mk init --address ADDRESS"),
        MachineChange.Recover => ("the recovery of the store was interrupted", "repeat it: mk store recover --yes"),
        MachineChange.Clear => ("the clearing of this machine was interrupted", "finish it with `mk reset`"),
        _ => MachineFolder.IsJoining(paths) ? ("a join of this machine was interrupted", "repeat it, or undo it with `mk leave`") : null,
    };

    /// <exception cref="ClusterException">See <see cref="Describe"/>.</exception>
    public static void RequireNone(ClusterPaths paths)
    {
        if (Describe(paths) is var (what, fix)) throw new ClusterException($"{what}; {fix}");
    }

    private static string FileOf(ClusterPaths paths) => Path.Combine(paths.Root, FileName);
}
