namespace MiniKube.Node.Kubelet.Resources;

public sealed partial class PodCgroups
{
    /// <summary>The cgroup's own limit on processes and threads if it has ever been reached, or null.</summary>
    /// <remarks>Before Linux 6.1 there is no <c>pids.peak</c>. Failed forks are then counted only in the cgroup of a container, while it
    /// runs, and whichever limit has caused them.</remarks>
    internal long? ReachedPidLimit(string path)
    {
        var cgroup = PidsTree + path;
        if (Read(cgroup, "pids.max") is not (> 0 and var max)) return null;
        var (peak, current) = (Read(cgroup, "pids.peak"), Read(cgroup, "pids.current"));
        var isReached = Math.Max(peak, current) >= max
            || (peak == 0 && current > max / 2 && Children(cgroup).Any(container => Read(container, "pids.events") > 0));
        return isReached ? max : null;

        static long Read(string folder, string file) => Number(Lines(Path.Combine(folder, file)).FirstOrDefault()?.Split(' ')[^1]);
    }
}
