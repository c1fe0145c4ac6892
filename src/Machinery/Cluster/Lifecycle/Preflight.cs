using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>What comes before the start of a cluster whose nodes use the kernel and the programs of this machine.</summary>
internal static class Preflight
{
    /// <summary>Replaces the networks of a new cluster that the user has not chosen with free ones.</summary>
    public static async Task<ClusterSpec> ChooseNetworksAsync(ClusterPlan plan, IReadOnlyCollection<string>? givenNetworks,
        CancellationToken cancellationToken)
    {
        if (givenNetworks is null) return plan.Spec;
        var routed = await NetworksInUse.RoutedAsync(cancellationToken).ConfigureAwait(false);
        return ClusterRanges.Choose(plan, givenNetworks, routed.Concat(NetworksInUse.Reserved()).Select(u => u.Network));
    }

    /// <summary>Changes nothing. Without root, the firewall is not checked.</summary>
    public static async Task<IReadOnlyList<MachineProblem>> InspectAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        var missing = DebianPackages.Missing(cluster.Plan);
        List<MachineProblem> problems = [.. await BasicProblemsAsync(cluster, missing, cancellationToken).ConfigureAwait(false)];
        if (!Environment.IsPrivilegedProcess || missing.Any(p => p.IsRequired)) return problems;
        problems.AddRange(await MachineIptables.ProblemsAsync(cancellationToken).ConfigureAwait(false));
        if (ClusterOwner.FindOther(cluster.Paths) is not null || BridgeNetwork.Namespaces().Count == 0) return problems;
        if (await WayOut.FindDamageAsync(cluster.Plan, cancellationToken).ConfigureAwait(false) is { Length: > 0 } damage)
            problems.Add(new(true, $"the way out of the machine is broken: {damage}", "Traffic through the machine is lost.", "mk up"));
        else if (cluster.Faults.Read().Count == 0
            && await NetworkChecks.FirewallAsync(cluster.Plan, cancellationToken).ConfigureAwait(false) is { } p)
            problems.Add(p);
        return problems;
    }

    /// <summary>Checks the machine, installs the packages that it lacks, and claims it for the cluster.</summary>
    /// <exception cref="ClusterException">It cannot run the cluster.</exception>
    public static async Task PrepareAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        ClusterOwner.RequireFree(cluster.Paths);
        var missing = DebianPackages.Missing(cluster.Plan);
        MachineProblem.Report(await BasicProblemsAsync(cluster, missing, cancellationToken).ConfigureAwait(false), progress);
        if (Apt.IsPresent) await Apt.InstallAsync(missing, progress, cancellationToken).ConfigureAwait(false);
        var skew = KubectlSkew.FindAsync(Programs.Find("kubectl"), cancellationToken);
        await LocalMachine.PrepareKernelAsync(cluster, progress, cancellationToken).ConfigureAwait(false);
        MachineProblem.Report(await skew.ConfigureAwait(false), progress);
    }

    /// <summary>The checks that need none of the packages.</summary>
    private static async Task<List<MachineProblem>> BasicProblemsAsync(LocalCluster cluster, IReadOnlyList<NeededProgram> missing,
        CancellationToken cancellationToken) =>
    [
        .. Environment.IsPrivilegedProcess ? KernelChecks.OfMachine.Privileges() : [],
        .. KernelChecks.OfMachine.Cgroups(),
        .. Apt.IsPresent ? [] : DebianPackages.Problems(missing),
        .. await FolderChecks.FindAsync(cluster.Plan, cluster.Paths, cancellationToken).ConfigureAwait(false),
        .. await cluster.Nodes.CheckNetworkAsync(cancellationToken).ConfigureAwait(false),
        .. await RuntimeChecks.FindAsync(cluster, cancellationToken).ConfigureAwait(false),
        .. NetworkChecks.Ports(cluster),
        .. NetworkChecks.NameServers(NameServers.Read()),
    ];
}
