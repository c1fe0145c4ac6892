using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Observation.Checkups;

/// <summary>Agents of different versions exchange these as numbers, so a new kind goes at the end.</summary>
public enum PodFaultKind
{
    /// <summary>A process of the pod, or the runtime's shim that it runs under, is stopped by a signal.</summary>
    Stopped,

    /// <summary>The folder of one of its volumes has been deleted.</summary>
    LostVolume,
}

/// <summary>Something that harms a pod, and that its status does not show.</summary>
/// <param name="Pod">The UID of the pod.</param>
/// <param name="Pid">The process that shows it.</param>
/// <param name="Path">Where a lost volume is mounted in the container.</param>
public sealed record PodFault(string Pod, PodFaultKind Kind, int Pid, string Path = "");

/// <summary>Looks at the processes and mounts of the pods on this machine.</summary>
public static class PodInspection
{
    private const string Deleted = "//deleted";

    /// <summary>Null if this is not root.</summary>
    public static IReadOnlyList<PodFault>? Read() =>
        Environment.IsPrivilegedProcess ? [.. PodProcesses.Read().SelectMany(pod => Inspect(pod.Key, [.. pod]))] : null;

    /// <summary>The mount points whose source has been deleted. The kubelet itself deletes the old versions of ConfigMaps and Secrets,
    /// whose names begin with two dots, while a <c>subPath</c> mount goes on using them.</summary>
    /// <param name="mounts">The text of <c>/proc/PID/mountinfo</c>.</param>
    internal static IEnumerable<string> DeletedMounts(string mounts) =>
        from line in mounts.Split('\n')
        let fields = line.Split(' ')
        where fields.Length > 4 && fields[3].EndsWith(Deleted, StringComparison.Ordinal)
        where !fields[3].Contains("/..", StringComparison.Ordinal)
        select fields[4].Replace(@"\040", " ", StringComparison.Ordinal);

    private static IEnumerable<PodFault> Inspect(string pod, List<ProcessStat> processes)
    {
        // A container's first process, and each process of `kubectl exec`, is a child of the shim.
        var own = processes.Select(process => process.Pid).ToHashSet();
        var firsts = processes.FindAll(process => !own.Contains(process.ParentPid));
        var shims = firsts.Select(process => process.ParentPid).Distinct().Select(ProcessStat.Read).OfType<ProcessStat>();

        // A process with a terminal has been suspended by its user.
        foreach (var process in processes.Concat(shims).Where(process => process is { State: 'T', HasTerminal: false }))
            yield return new PodFault(pod, PodFaultKind.Stopped, process.Pid);

        // A file that has been replaced on the machine still works in the container. A deleted folder takes no more files.
        var lostVolumes =
            from process in firsts
            from path in DeletedMounts(ProcFolder.ReadFile(process.Pid, "mountinfo") ?? "")
            where Directory.Exists($"/proc/{process.Pid}/root{path}")
            select new PodFault(pod, PodFaultKind.LostVolume, process.Pid, path);
        foreach (var lost in lostVolumes.DistinctBy(fault => fault.Path)) yield return lost;
    }
}
