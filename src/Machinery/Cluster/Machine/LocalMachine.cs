using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>The machine that a cluster without containers runs on: what <c>mk up</c> adapts to, mends and checks before it starts anything.
/// <c>mk doctor</c> has the same checks.</summary>
public static class LocalMachine
{
    private const string RunFolder = "/run/mk";

    /// <summary>The <c>PATH</c> for a program that manages a cluster. It has the folders of root's programs, which are missing after
    /// <c>su</c> without a dash.</summary>
    public static string SearchPath(string? path) =>
        string.Join(':',
            (path ?? "/usr/bin:/bin").Split(':').Prepend(MachineIptables.Folder).Union(["/usr/local/sbin", "/usr/sbin", "/sbin"]));

    internal static async Task PrepareKernelAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        await KernelSettings.LoadModulesAsync(cancellationToken).ConfigureAwait(false);
        MachineProblem.Report(await MachineIptables.LinkAsync(cancellationToken).ConfigureAwait(false), progress);
        ClusterOwner.Claim(cluster.Paths);
        new KernelSettings().Raise();
    }

    /// <summary>Undoes what <see cref="PrepareKernelAsync"/> has changed. The packages stay.</summary>
    internal static void Release()
    {
        new KernelSettings().Restore();
        MachineIptables.Unlink();
        ClusterOwner.Release();
        string[] folders = Directory.Exists(RunFolder) ? [.. Directory.GetDirectories(RunFolder), RunFolder] : [];
        foreach (var folder in folders.Where(f => Directory.GetFileSystemEntries(f).Length == 0)) Directory.Delete(folder);
    }
}
