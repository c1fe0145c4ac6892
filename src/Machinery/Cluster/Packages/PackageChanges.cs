using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Protections;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Packages;

/// <summary>What the machine's package manager has done to the programs of a cluster that runs.</summary>
public static class PackageChanges
{
    /// <summary>The programs that are missing, and those that have been replaced. Changes nothing.</summary>
    /// <param name="includesUpgrades">Whether to compare the programs in use with the installed ones. That reads them, and needs root.
    /// </param>
    public static IReadOnlyList<MachineProblem> Find(LocalCluster cluster, bool includesUpgrades) =>
    [
        .. Removed(DebianPackages.Missing(cluster.Plan), Apt.IsPresent,
            [.. cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Containerd).Select(p => p.Name)]),
        .. MachineIptables.FindSwitch(),
        .. includesUpgrades ? Upgraded(cluster) : [],
    ];

    /// <param name="runtimes">The processes of containerd, which looks for the parser only once.</param>
    internal static IEnumerable<MachineProblem> Removed(IReadOnlyList<NeededProgram> missing, bool hasApt, string[] runtimes)
    {
        foreach (var problem in DebianPackages.Problems(missing.Where(p => p.IsRequired)))
            yield return problem with { Why = "Pods or processes cannot start without them.", Fix = hasApt ? "sudo mk up" : problem.Fix };
        if (!missing.Any(p => p.Package == DebianPackages.AppArmor)) yield break;
        yield return new(false, "the kernel has AppArmor, but apparmor_parser is missing",
            "Pods run unconfined, and those that ask for a profile do not start.",
            "install the package apparmor, and then " + (runtimes.Length == 0 ? "restart the container runtime" : Restart(runtimes)));
    }

    /// <summary>Whether a program has been installed in place of one that is in use. A script may only be a wrapper of that.</summary>
    internal static bool IsReplaced(string inUse, string? installed)
    {
        try
        {
            return installed is not null && File.ReadAllBytes(installed) is [0x7F, (byte)'E', (byte)'L', (byte)'F', ..] program
                && !File.ReadAllBytes(inUse).AsSpan().SequenceEqual(program);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static IEnumerable<MachineProblem> Upgraded(LocalCluster cluster) =>
    [
        .. from process in cluster.Processes
           where process.Spec.Kind is ProcessKind.Containerd or ProcessKind.LoadBalancer or ProcessKind.Resolver
           where process.Find() is { } running && IsReplaced($"/proc/{running.Pid}/exe", Programs.Find(process.Spec.FileName))
           group process.Name by process.Spec.FileName into names
           select Outdated(names.Key, Restart(names)),
        .. from name in (string[])[RuntimeNames.Crun, RuntimeNames.Runc]
           where IsReplaced(Path.Combine(RuntimeCopies.Folder(cluster.Paths), name), Programs.Find(name))
           select Outdated(name, "run `sudo mk up`"),
    ];

    private static MachineProblem Outdated(string program, string fix) => new(false,
        $"the cluster uses another version of {program} than is installed", "It lacks the fixes of the new one.", fix);

    private static string Restart(IEnumerable<string> processes) =>
        $"run `sudo mk stop {string.Join(' ', processes)}` and `sudo mk up`; the pods keep running";
}
