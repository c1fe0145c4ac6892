using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes.Disks;

/// <summary>
/// Limits how often named processes write to disks, with either version of cgroups. A process is moved to a cgroup with the limit, and
/// back when that ends. A static pod has to stay in the cgroup of its container, so that one gets the limit.
/// </summary>
/// <param name="root">The cgroup of the cluster.</param>
/// <param name="records">A folder that, like cgroups, does not survive a restart of the machine.</param>
internal sealed class WriteLimits(string root = "/mk", string records = "/run/mk/slow")
{
    private const string Mount = "/sys/fs/cgroup";

    public static bool IsOld => Directory.Exists(Mount + "/blkio");

    public static string Hierarchy => IsOld ? Mount + "/blkio" : Mount;

    public static string LimitFile => IsOld ? "blkio.throttle.write_iops_device" : "io.max";

    /// <summary>The line of <see cref="LimitFile"/> for a disk.</summary>
    /// <param name="writes">Per second; null for no limit.</param>
    public static string Line(string disk, int? writes) => IsOld ? $"{disk} {writes ?? 0}" : $"{disk} wiops={(object?)writes ?? "max"}";

    /// <summary>The cgroup of a process below <see cref="Hierarchy"/>; null if the process has ended.</summary>
    public static string? CgroupOf(int pid) => Lines($"/proc/{pid}/cgroup").Select(line => line.Split(':', 3))
        .FirstOrDefault(fields => fields[1].Split(',').Contains(IsOld ? "blkio" : ""))?[2];

    /// <param name="isContainer">Whether this program runs in a container, which sees its own cgroup as the root.</param>
    public bool IsSupported(bool isContainer) => IsOld || isContainer
        ? File.Exists($"{Hierarchy}/{LimitFile}")
        : Create($"{root}/slow");

    /// <summary>Records the limit, which <see cref="Join"/> applies.</summary>
    public void Set(string name, IEnumerable<string> disks, int writes)
    {
        Directory.CreateDirectory(records);
        File.WriteAllLines(LimitsOf(name), disks.Select(disk => Line(disk, writes)));
    }

    /// <summary>Does nothing if the name has no limit.</summary>
    /// <exception cref="IOException">The kernel refuses the limit.</exception>
    public void Join(string name, int pid)
    {
        if (!File.Exists(LimitsOf(name)) || CgroupOf(pid) is not { } origin) return;
        var group = IsStaticPod(origin) ? origin : GroupOf(name);
        if (origin != GroupOf(name)) File.WriteAllText(OriginOf(name), origin);
        Create(group);
        foreach (var line in Lines(LimitsOf(name))) File.WriteAllText($"{Hierarchy}{group}/{LimitFile}", line);
        if (group != origin) Move(pid, group);
    }

    public void Remove(string name)
    {
        var (origin, group) = (Lines(OriginOf(name)).FirstOrDefault(), Hierarchy + GroupOf(name));
        if (origin is not null && IsStaticPod(origin))
        {
            foreach (var line in Lines(LimitsOf(name))) TryWrite($"{Hierarchy}{origin}/{LimitFile}", Line(line.Split(' ')[0], null));
        }

        foreach (var pid in Lines($"{group}/cgroup.procs").Select(line => int.Parse(line, CultureInfo.InvariantCulture)))
        {
            // If its cgroup has been removed meanwhile, the process goes to that of the shell that waits for it.
            string?[] homes = [origin, ProcessStat.Read(pid) is { } stat ? CgroupOf(stat.ParentPid) : null, "/"];
            _ = homes.OfType<string>().Where(home => home != GroupOf(name)).Any(home => Move(pid, home));
        }

        if (Directory.Exists(group)) Directory.Delete(group);
        if (!Directory.Exists(records)) return;
        File.Delete(LimitsOf(name));
        File.Delete(OriginOf(name));
    }

    private string GroupOf(string name) => $"{root}/slow/{name}";

    private string LimitsOf(string name) => Path.Combine(records, name + ".limits");

    private string OriginOf(string name) => Path.Combine(records, name + ".cgroup");

    private bool IsStaticPod(string cgroup) => Enumerable.Range(1, ClusterSpec.MaxReplicas)
        .Any(n => cgroup.StartsWith($"{root}/{ClusterNetwork.NodeName(ClusterNetwork.ControlPlaneNode(n))}/", StringComparison.Ordinal));

    /// <summary>With cgroup v2, buffered writes count for the cgroup that owns their memory, so both controllers are enabled.</summary>
    /// <returns>Whether the cgroup can have a limit.</returns>
    private static bool Create(string group)
    {
        var folder = Hierarchy;
        foreach (var step in group.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            foreach (var controller in IsOld ? [] : (string[])["+io", "+memory"]) TryWrite($"{folder}/cgroup.subtree_control", controller);
            folder = Directory.CreateDirectory($"{folder}/{step}").FullName;
        }

        return File.Exists($"{folder}/{LimitFile}");
    }

    private static bool Move(int pid, string group) =>
        TryWrite($"{Hierarchy}{group}/cgroup.procs", pid.ToString(CultureInfo.InvariantCulture));

    /// <summary>Processes and their cgroups can end at any time.</summary>
    private static bool TryWrite(string file, string text)
    {
        try
        {
            File.WriteAllText(file, text);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static string[] Lines(string file)
    {
        try
        {
            return File.ReadAllLines(file);
        }
        catch (IOException)
        {
            return [];
        }
    }
}
