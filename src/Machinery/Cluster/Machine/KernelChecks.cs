using System.Globalization;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Whether the kernel has what nodes need, and lets this process use it.</summary>
/// <param name="read">The text of a file in /proc or /sys; null if there is none.</param>
internal sealed class KernelChecks(Func<string, string?> read)
{
    private const int NetAdmin = 12, SysAdmin = 21, SysResource = 24;

    private static readonly string[] Controllers = ["cpu", "memory", "pids"];

    public static KernelChecks OfMachine { get; } = new(file => File.Exists(file) ? File.ReadAllText(file) : null);

    /// <summary>Whether the runtime can give Guaranteed pods an OOM score below its own. Root in a user namespace cannot.</summary>
    public bool MayLowerOomScores => Has(SysResource) && Words("/proc/self/uid_map") is [] or ["0", "0", "4294967295"];

    public bool HasAppArmor => Words("/sys/module/apparmor/parameters/enabled") is ["Y"];

    /// <summary>For root only.</summary>
    public IEnumerable<MachineProblem> Privileges()
    {
        if (!Has(NetAdmin) || !Has(SysAdmin))
            yield return new(true, "root lacks the capabilities CAP_SYS_ADMIN and CAP_NET_ADMIN", "Nodes need namespaces of their own.",
                "run it on the machine itself, in a virtual machine, or in a privileged container");
    }

    public IEnumerable<MachineProblem> Cgroups()
    {
        const string Unified = "/sys/fs/cgroup/cgroup.controllers";
        var isUnified = read(Unified) is not null;
        foreach (var name in Controllers)
        {
            if (isUnified ? Words(Unified).Contains(name) : read($"/sys/fs/cgroup/{name}/cgroup.procs") is not null) continue;
            yield return new(name != "pids", $"the cgroup controller {name} is not available", "Pods cannot be limited or measured.",
                $"add cgroup_enable={name} to the kernel's command line and reboot; in a container, have the controller delegated to it");
        }
    }

    private bool Has(int capability) => Words("/proc/self/status").SkipWhile(word => word != "CapEff:").Skip(1).Take(1)
        .Any(bits => (ulong.Parse(bits, NumberStyles.HexNumber, CultureInfo.InvariantCulture) >> capability & 1) == 1);

    private string[] Words(string file) => (read(file) ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
}
