using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>The CPU and memory usage of a node.</summary>
/// <param name="CpuSeconds">Since it started.</param>
public sealed record NodeUsage(double CpuSeconds, long WorkingSetBytes, long AvailableBytes)
{
    /// <summary>A node with a cgroup root shares its machine with others, so only that cgroup counts.</summary>
    /// <param name="capacity">The memory of the node.</param>
    public static NodeUsage Read(PodCgroups cgroups, string cgroupRoot, long capacity)
    {
        if (cgroupRoot.Trim('/') is { Length: > 0 } root)
        {
            var used = cgroups.Measure("/" + root).MemoryBytes;
            return new NodeUsage(cgroups.CpuSeconds("/" + root), used, Math.Max(0, capacity - used));
        }

        var memory = NodeRoomReader.MemoryInfo();
        var available = memory.GetValueOrDefault("MemAvailable");
        var seconds = MachineCpu.Seconds(File.ReadAllText("/proc/stat"));
        return new NodeUsage(seconds, memory.GetValueOrDefault("MemTotal") - available, available);
    }
}
