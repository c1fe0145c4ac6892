namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The operations on single cgroups that both drivers use. Paths are those of the file system, in any hierarchy.</summary>
public sealed partial class PodCgroups
{
    internal long MaxWeight => Unified ? 10_000 : 262_144;

    private (string Tree, string File) CpuWeight => Unified ? (mountPoint, "cpu.weight") : (Controller("cpu", "cpu,cpuacct"), "cpu.shares");

    /// <summary>The CPU shares in the unit of this version of cgroups.</summary>
    internal long WeightFor(CgroupLimits limits) => Unified ? 1 + ((limits.CpuShares - 2) * 9999 / 262_142) : limits.CpuShares;

    internal long WeightOf(string path) => Number(Lines(Path.Combine(CpuWeight.Tree + path, CpuWeight.File)).FirstOrDefault());

    /// <returns>False if the kernel has refused the limit, because more is in use.</returns>
    internal bool LimitMemory(string path, long bytes) => Write(MemoryLimit.Tree + path, MemoryLimit.File, bytes);

    internal bool Exists(string path) => Trees().Any(tree => Directory.Exists(tree + path));

    internal List<string> ChildrenOf(string path) =>
        [.. Trees().SelectMany(tree => Children(tree + path).Select(child => child[tree.Length..])).Distinct(StringComparer.Ordinal)];

    /// <summary>Like <see cref="Remove"/>, but the cgroup itself stays.</summary>
    internal bool RemoveChildren(string path) =>
        Trees().SelectMany(tree => Children(tree + path)).Select(CgroupRemoval.Remove).ToList().TrueForAll(isGone => isGone);
}
