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

    /// <summary>Adapts a spec to the machine's name servers, and that of a new cluster also to its networks.</summary>
    /// <param name="givenNetworks">The flags of the networks that the user has chosen; null for a cluster that exists.</param>
    /// <exception cref="ClusterException">A given network is not valid, or no other is free.</exception>
    public static Task<ClusterSpec> AdaptAsync(ClusterSpec spec, IReadOnlyCollection<string>? givenNetworks,
        CancellationToken cancellationToken) => spec.Kind.Lifecycle.AdaptAsync(spec, givenNetworks, cancellationToken);

    /// <summary>Changes nothing. Without root, the firewall is not checked.</summary>
    public static Task<IReadOnlyList<MachineProblem>> InspectAsync(LocalCluster cluster, CancellationToken cancellationToken) =>
        cluster.Kind.Lifecycle.InspectAsync(cluster, cancellationToken);

    /// <summary>What <see cref="MachineIdentity"/> says, for any kind of cluster.</summary>
    public static Task<Standing> IdentifyAsync(ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken) =>
        spec.Kind.Lifecycle.IdentifyAsync(spec, paths, cancellationToken);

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
