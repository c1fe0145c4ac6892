using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Packages;

/// <param name="File">Where Debian installs it.</param>
/// <param name="Package">Its package in Debian. Other distributions mostly use the same name.</param>
/// <param name="IsRequired">False for a tool that only the user needs.</param>
internal sealed record NeededProgram(string File, string Package, bool IsRequired = true);

/// <summary>The programs that a cluster needs, and their Debian packages, from <c>packages.txt</c>.</summary>
internal static class DebianPackages
{
    public const string AppArmor = "apparmor";

    /// <summary>How the scripts begin that run the distribution's CNI plugins from a node's own folder.</summary>
    public const string WrapperHeader = "#!/bin/sh\n# Written by mk.\n";

    private const int MaxWrapperBytes = 8192;

    /// <summary>Debian, Fedora, and the plugins' own release, which Arch follows.</summary>
    private static readonly string[] CniFolders = ["/usr/lib/cni", "/usr/libexec/cni", "/opt/cni/bin"];

    private static readonly string[] CniPlugins = ["ptp", "host-local", "portmap", "loopback"];

    /// <summary>The first folder with all CNI plugins that nodes use; null if there is none.</summary>
    public static string? CniFolder(Func<string, bool> exists) => Array.Find(CniFolders, f => CniPlugins.All(p => exists($"{f}/{p}")));

    public static IReadOnlyList<NeededProgram> Missing(ClusterPlan plan) =>
        Missing(plan, Environment.GetEnvironmentVariable("PATH") ?? "", Exists, KernelChecks.OfMachine.HasAppArmor);

    public static IReadOnlyList<NeededProgram> Missing(ClusterPlan plan, string path, Func<string, bool> exists, bool hasAppArmor = false)
    {
        using var list = new StreamReader(typeof(DebianPackages).Assembly.GetManifestResourceStream("packages.txt")!);
        return
        [
            .. from line in list.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries)
               where line.StartsWith('/')
               let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
               let file = words[0].Replace(CniFolders[0], CniFolder(exists) ?? CniFolders[0], StringComparison.Ordinal)
               let program = Needed(new NeededProgram(file, words[1]), words[2], plan, hasAppArmor)
               where program is not null && !IsInstalled(file, path, exists)
               select program,
        ];
    }

    /// <summary>A link that a removed package has left behind does not count. Nor does our own script that runs a CNI plugin.</summary>
    internal static bool Exists(string file) =>
        File.Exists(file) && File.ResolveLinkTarget(file, returnFinalTarget: true)?.Exists != false && !IsWrapper(file);

    private static bool IsWrapper(string file) => CniPlugins.Contains(Path.GetFileName(file))
        && new FileInfo(file).Length < MaxWrapperBytes
        && RegularFiles.ReadEnd(file)?.StartsWith(WrapperHeader, StringComparison.Ordinal) == true;

    /// <summary>Null if the cluster has no use for the program.</summary>
    private static NeededProgram? Needed(NeededProgram program, string condition, ClusterPlan plan, bool hasAppArmor) => condition switch
    {
        _ when plan.Spec.ExternalRuntime is not null && program.Package is "containerd" or "crun" or "runc" => null,
        "always" => program,
        "resolver" => plan.Spec.HasResolver ? program : null,
        "systemd" => plan.PackageConditions.Contains(condition) ? program : null,
        "kubeadm" => program with { IsRequired = plan.PackageConditions.Contains(condition) },
        "apparmor" => hasAppArmor ? program with { IsRequired = false } : null,
        "optional" => program with { IsRequired = false },
        "tests" => null,
        _ => throw new InvalidDataException($"packages.txt: unknown condition \"{condition}\""),
    };

    /// <summary>What to say on a machine without apt.</summary>
    public static IEnumerable<MachineProblem> Problems(IEnumerable<NeededProgram> missing) =>
        from program in missing
        where program.Package != AppArmor
        group program by program.IsRequired into programs
        let names = string.Join(", ", programs.Select(p => p.File.EndsWith("/ptp", StringComparison.Ordinal)
            ? $"the CNI plugins (in {string.Join(" or ", CniFolders)})"
            : Path.GetFileName(p.File)))
        select new MachineProblem(programs.Key, $"programs are missing: {names}",
            programs.Key ? "They cannot be installed without apt." : "The cluster runs without them, but some examples need them.",
            $"install them; in Debian their packages are {string.Join(' ', programs.Select(p => p.Package).Distinct())}");

    /// <summary>
    /// A program may be anywhere on the path. A CNI plugin must be in its folder: iproute2 installs another program called <c>bridge</c>.
    /// </summary>
    /// <param name="file">Where Debian installs it.</param>
    /// <param name="path">Folders separated by colons.</param>
    public static bool IsInstalled(string file, string path, Func<string, bool> exists) =>
        exists(file) || (!file.StartsWith("/usr/lib/", StringComparison.Ordinal)
            && path.Split(':').Any(folder => folder.Length > 0 && exists(Path.Combine(folder, Path.GetFileName(file)))));
}
