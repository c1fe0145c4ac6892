using System.Globalization;
using MiniKube.Node.Kubelet.Files;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>What the processes of a pod use now.</summary>
/// <param name="MemoryBytes">Includes files in memory, which remain when the container that wrote them has ended.</param>
/// <param name="Tasks">Processes and their threads.</param>
/// <param name="Processes">Their ids, which are read when they are enumerated.</param>
public sealed record CgroupUsage(long MemoryBytes, long Tasks, IEnumerable<string> Processes);

/// <summary>Makes, limits and removes the cgroups of pods. Containers' own cgroups below belong to the runtime.</summary>
public interface IPodCgroups
{
    /// <summary>Creates the cgroup in every hierarchy and writes the limits. Idempotent.</summary>
    /// <returns>False if the kernel has refused the memory limit, because more is in use.</returns>
    bool Ensure(string path, CgroupLimits limits);

    /// <summary>Removes the cgroup and what is left below it, and kills their processes; false until these have ended.</summary>
    bool Remove(string path);

    /// <summary>The uids of the pods that have a cgroup below the given node root, with its path.</summary>
    IReadOnlyList<(string Uid, string Path)> List(string cgroupRoot);

    /// <summary>Limits the processes and threads of each namespace, including those that get their first pod later.</summary>
    void LimitNamespaces(string cgroupRoot, long pids);

    /// <summary>What the kernel does not tell is zero.</summary>
    CgroupUsage Measure(string path);

    /// <inheritdoc cref="Measure"/>
    NamespaceMemory MeasureNamespace(string path);
}

/// <summary>The cgroup file system, version 1 (one tree per controller) or 2 (one tree), whichever is mounted.</summary>
public sealed partial class PodCgroups(string mountPoint = "/sys/fs/cgroup") : IPodCgroups
{
    private const int Busy = 16; // EBUSY

    /// <summary>The workers of a namespace's pods share its cgroup.</summary>
    private readonly Lock _namespaces = new();

    private long? _namespacePids;

    /// <summary>Whether the machine has version 2.</summary>
    public bool Unified => File.Exists(Path.Combine(mountPoint, "cgroup.controllers"));

    private string PidsTree => Unified ? mountPoint : Controller("pids");

    public bool Ensure(string path, CgroupLimits limits)
    {
        var fits = Limit(path, limits);
        if (CgroupPath.NamespaceOf(path) is not null) LimitHugePages(path, limits.HugePages);
        UpdateNamespace(path);
        return fits;
    }

    /// <summary>Like <see cref="Ensure"/>, for a cgroup that belongs to no namespace.</summary>
    public bool Limit(string path, CgroupLimits limits)
    {
        lock (_namespaces)
        {
            foreach (var tree in Trees()) Directory.CreateDirectory(tree + path);
        }
        if (Unified) WriteUnified(path, limits);
        else WriteLegacy(path, limits);
        return limits.MemoryBytes is not { } bytes || LimitMemory(path, bytes);
    }

    public bool Remove(string path)
    {
        var clean = true;
        foreach (var tree in Trees())
        {
            if (Directory.Exists(tree + path)) clean &= CgroupRemoval.Remove(tree + path);
        }
        UpdateNamespace(path);
        return clean;
    }

    public IReadOnlyList<(string Uid, string Path)> List(string cgroupRoot)
    {
        return [.. Trees().SelectMany(tree => PodsBelow(tree + CgroupPath.Kubepods(cgroupRoot)).Select(pod => pod[tree.Length..]))
            .Distinct(StringComparer.Ordinal).Select(path => (Path.GetFileName(path)["pod".Length..], path))];

        static IEnumerable<string> PodsBelow(string cgroup) => Children(cgroup)
            .SelectMany(child => Path.GetFileName(child).StartsWith("pod", StringComparison.Ordinal) ? [child] : PodsBelow(child));
    }

    public void LimitNamespaces(string cgroupRoot, long pids)
    {
        lock (_namespaces)
        {
            _namespacePids = pids;
            foreach (var ns in Children(PidsTree + CgroupPath.Kubepods(cgroupRoot)).Where(CgroupPath.IsNamespace))
                Write(ns, "pids.max", pids);
        }
    }

    public CgroupUsage Measure(string path)
    {
        var (memory, tasks) = ((Unified ? mountPoint : Controller("memory")) + path, PidsTree + path);
        var (used, inactive) = Unified ? ("memory.current", "inactive_file ") : ("memory.usage_in_bytes", "total_inactive_file ");
        var cache = Lines(Path.Combine(memory, "memory.stat")).FirstOrDefault(l => l.StartsWith(inactive, StringComparison.Ordinal));
        return new CgroupUsage(
            Math.Max(0, Number(Lines(Path.Combine(memory, used)).FirstOrDefault()) - Number(cache?[inactive.Length..])),
            Number(Lines(Path.Combine(tasks, "pids.current")).FirstOrDefault()),
            Enumerable.Repeat(tasks, 1).SelectMany(Processes));
    }

    /// <summary>The CPU time that was used in a cgroup and below it.</summary>
    public double CpuSeconds(string path) => Unified
        ? Number(Lines(mountPoint + path + "/cpu.stat").FirstOrDefault(l => l.StartsWith("usage_usec ", StringComparison.Ordinal))
            ?.Split(' ')[1]) / 1e6
        : Number(Lines(Controller("cpuacct", "cpu,cpuacct") + path + "/cpuacct.usage").FirstOrDefault()) / 1e9;

    /// <summary>Sets the process limit and CPU weight of a namespace's cgroup, and removes the cgroup if it is empty.</summary>
    private void UpdateNamespace(string podPath)
    {
        if (CgroupPath.NamespaceOf(podPath) is not { } path) return;
        var (cpu, file) = CpuWeight;
        lock (_namespaces)
        {
            var weight = Children(cpu + path).Sum(pod => Number(Lines(Path.Combine(pod, file)).FirstOrDefault()));
            if (weight > 0) Write(cpu + path, file, Math.Min(weight, MaxWeight));
            if (_namespacePids is { } pids) Write(PidsTree + path, "pids.max", pids);
            foreach (var tree in Trees()) CgroupRemoval.RemoveIfEmpty(tree + path);
        }
    }

    private static string[] Children(string cgroup)
    {
        try
        {
            return Directory.GetDirectories(cgroup);
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static long Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static List<string> Processes(string cgroup)
    {
        var processes = new List<string>();
        try
        {
            CgroupWalk.Visit(cgroup, folder => processes.AddRange(Lines(Path.Combine(folder, "cgroup.procs"))), (_, _) => { });
        }
        catch (IOException)
        {
            // The cgroup has been removed.
        }
        return processes;
    }

    // A cgroup can go at any moment, with its processes.
    private static string[] Lines(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllLines(file) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private IEnumerable<string> Trees()
    {
        if (Unified) return [mountPoint];
        return Directory.Exists(mountPoint)
            ? Directory.EnumerateDirectories(mountPoint)
                .Where(d => new DirectoryInfo(d).LinkTarget is null && File.Exists(Path.Combine(d, "cgroup.procs")))
            : [];
    }

    private void WriteLegacy(string path, CgroupLimits limits)
    {
        var cpu = Controller("cpu", "cpu,cpuacct");
        Write(cpu + path, "cpu.shares", limits.CpuShares);
        // The kernel refuses a longer period beside the old quota, because the pod would get less than its containers.
        if (Number(Lines(Path.Combine(cpu + path, "cpu.cfs_period_us")).FirstOrDefault()) < limits.CpuPeriod)
            Write(cpu + path, "cpu.cfs_quota_us", -1);
        Write(cpu + path, "cpu.cfs_period_us", limits.CpuPeriod);
        Write(cpu + path, "cpu.cfs_quota_us", limits.CpuQuotaMicroseconds ?? -1);
        if (limits.Pids is { } pids) Write(Controller("pids") + path, "pids.max", pids);
    }

    private void WriteUnified(string path, CgroupLimits limits)
    {
        EnableControllers(path, "+cpu", "+memory", "+pids");
        Write(mountPoint + path, "cpu.weight", WeightFor(limits));
        WriteText(mountPoint + path, "cpu.max",
            $"{limits.CpuQuotaMicroseconds?.ToString(CultureInfo.InvariantCulture) ?? "max"} {limits.CpuPeriod}");
        if (limits.Pids is { } pids) Write(mountPoint + path, "pids.max", pids);
    }

    private void EnableControllers(string path, params string[] controllers)
    {
        var current = mountPoint;
        foreach (var part in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            foreach (var controller in controllers) WriteText(current, "cgroup.subtree_control", controller);
            current = Path.Combine(current, part);
        }
    }

    private string Controller(params string[] names) =>
        names.Select(n => Path.Combine(mountPoint, n)).FirstOrDefault(Directory.Exists) ?? Path.Combine(mountPoint, names[0]);

    private static bool Write(string directory, string file, long value) =>
        WriteText(directory, file, value.ToString(CultureInfo.InvariantCulture));

    /// <summary>The kernel may lack a controller. The pod runs without that limit then.</summary>
    /// <returns>False if the cgroup uses more than the value.</returns>
    private static bool WriteText(string directory, string file, string value)
    {
        var target = Path.Combine(directory, file);
        try
        {
            if (File.Exists(target)) File.WriteAllText(target, value);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.HResult != Busy;
        }
    }
}
