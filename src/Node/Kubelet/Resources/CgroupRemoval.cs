using System.Globalization;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>Removes a cgroup and its descendants. A container can create descendants in a user namespace. They can have any name, exceed
/// the maximum path length, or be frozen, in which case their processes do not exit when they are killed.</summary>
public static class CgroupRemoval
{
    /// <summary>Kills the processes, too. The runtime leaves one behind if the start of a container hangs.</summary>
    /// <returns>False until they have ended.</returns>
    public static bool Remove(string directory)
    {
        Attempt(() => CgroupWalk.Visit(directory, cgroup => Attempt(() => Kill(cgroup)),
            (parent, name) => Attempt(() => parent.RemoveFolder(name))));
        return !Directory.Exists(directory);
    }

    public static void RemoveIfEmpty(string directory) => Attempt(() =>
    {
        if (Directory.Exists(directory) && !Directory.EnumerateDirectories(directory).Any()) Directory.Delete(directory);
    });

    private static void Kill(string cgroup)
    {
        var (processes, freezer) = (Path.Combine(cgroup, "cgroup.procs"), Path.Combine(cgroup, "freezer.state"));
        foreach (var line in File.Exists(processes) ? File.ReadAllLines(processes) : [])
        {
            // Those of other PID namespaces are listed as 0.
            if (int.TryParse(line, CultureInfo.InvariantCulture, out var pid) && pid > 0) Posix.Kill(pid);
        }
        if (File.Exists(freezer)) File.WriteAllText(freezer, "THAWED");
    }

    private static void Attempt(Action step)
    {
        try
        {
            step();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The cgroup is busy or has just been removed. The others must not wait for it.
        }
    }
}
