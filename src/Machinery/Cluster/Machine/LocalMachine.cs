using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Hosting.Files;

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
    public static async Task<ClusterSpec> AdaptAsync(ClusterSpec spec, IReadOnlyCollection<string>? givenNetworks,
        CancellationToken cancellationToken)
    {
        if (spec.HasContainers) return spec;
        // It is never taken away again, because running pods may use it.
        if (spec.Machine is null) spec = spec with { HasResolver = spec.HasResolver || NameServers.Read().NeedResolver };
        if (givenNetworks is null) return spec;
        var routed = await NetworksInUse.RoutedAsync(cancellationToken).ConfigureAwait(false);
        return ClusterRanges.Choose(spec, givenNetworks, routed.Concat(NetworksInUse.Reserved()).Select(u => u.Network));
    }

    /// <summary>Changes nothing. Without root, the firewall is not checked.</summary>
    public static async Task<IReadOnlyList<MachineProblem>> InspectAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        if (cluster.Spec.HasContainers) return [];
        var missing = DebianPackages.Missing(cluster.Spec);
        List<MachineProblem> problems = [.. await BasicProblemsAsync(cluster, missing, cancellationToken).ConfigureAwait(false)];
        if (!Environment.IsPrivilegedProcess || missing.Any(p => p.IsRequired)) return problems;
        problems.AddRange(await MachineIptables.ProblemsAsync(cancellationToken).ConfigureAwait(false));
        if (ClusterOwner.FindOther(cluster.Paths) is not null || BridgeNetwork.Namespaces().Count == 0) return problems;
        if (await WayOut.FindDamageAsync(cluster.Spec, cancellationToken).ConfigureAwait(false) is { Length: > 0 } damage)
            problems.Add(new(true, $"the way out of the machine is broken: {damage}", "Traffic through the machine is lost.", "mk up"));
        else if (cluster.Faults.Read().Count == 0
            && await NetworkChecks.FirewallAsync(cluster.Spec, cancellationToken).ConfigureAwait(false) is { } p)
            problems.Add(p);
        return problems;
    }

    /// <summary>Checks the machine, installs the packages that it lacks, and claims it for the cluster.</summary>
    /// <exception cref="ClusterException">It cannot run the cluster.</exception>
    internal static async Task PrepareAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        ClusterOwner.RequireFree(cluster.Paths);
        var missing = DebianPackages.Missing(cluster.Spec);
        MachineProblem.Report(await BasicProblemsAsync(cluster, missing, cancellationToken).ConfigureAwait(false), progress);
        if (Apt.IsPresent) await Apt.InstallAsync(missing, progress, cancellationToken).ConfigureAwait(false);
        MachineProblem.Report(await KubectlSkew.FindAsync(Programs.Find("kubectl"), cancellationToken).ConfigureAwait(false), progress);
        await PrepareKernelAsync(cluster, progress, cancellationToken).ConfigureAwait(false);
    }

    internal static async Task PrepareKernelAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        await KernelSettings.LoadModulesAsync(cancellationToken).ConfigureAwait(false);
        MachineProblem.Report(await MachineIptables.LinkAsync(cancellationToken).ConfigureAwait(false), progress);
        ClusterOwner.Claim(cluster.Paths);
        new KernelSettings().Raise();
    }

    /// <summary>Undoes what <see cref="PrepareAsync"/> has changed. The packages stay.</summary>
    internal static void Release()
    {
        new KernelSettings().Restore();
        MachineIptables.Unlink();
        ClusterOwner.Release();
        string[] folders = Directory.Exists(RunFolder) ? [.. Directory.GetDirectories(RunFolder), RunFolder] : [];
        foreach (var folder in folders.Where(f => Directory.GetFileSystemEntries(f).Length == 0)) Directory.Delete(folder);
    }

    /// <summary>The checks that need none of the packages.</summary>
    private static async Task<List<MachineProblem>> BasicProblemsAsync(LocalCluster cluster, IReadOnlyList<NeededProgram> missing,
        CancellationToken cancellationToken) =>
    [
        .. Environment.IsPrivilegedProcess ? KernelChecks.OfMachine.Privileges() : [],
        .. KernelChecks.OfMachine.Cgroups(),
        .. Apt.IsPresent ? [] : DebianPackages.Problems(missing),
        .. await FolderChecks.FindAsync(cluster.Spec, cluster.Paths, cancellationToken).ConfigureAwait(false),
        .. cluster.Spec.Machine is null
            ? NetworkChecks.Overlaps(cluster.Spec, await NetworksInUse.RoutedAsync(cancellationToken).ConfigureAwait(false),
                isNew: !File.Exists(cluster.Paths.SpecFile))
            : await MemberChecks.FindAsync(cluster, cancellationToken).ConfigureAwait(false),
        .. NetworkChecks.Ports(cluster),
        .. NetworkChecks.NameServers(NameServers.Read()),
    ];
}
