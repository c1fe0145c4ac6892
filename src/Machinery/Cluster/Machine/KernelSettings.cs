using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Raises the limits of the kernel that a stock machine sets too low for a cluster, and restores them afterwards.</summary>
/// <param name="sysctls">Where the kernel has its settings.</param>
/// <param name="notes">Where the earlier values are kept. Like the settings, it is gone after a reboot.</param>
internal sealed class KernelSettings(string sysctls = "/proc/sys", string notes = "/run/mk/sysctls")
{
    /// <summary>With cgroup v2, each container takes an inotify instance of root, who has 128.</summary>
    private static readonly (string Name, long Least)[] Limits =
        [("fs.inotify.max_user_instances", 1024), ("fs.inotify.max_user_watches", 65536)];

    /// <summary>Loads the modules that the kernel lists or configures only after that. Those that it has built in or lacks are
    /// ignored.</summary>
    public static Task LoadModulesAsync(CancellationToken cancellationToken) =>
        Tool.RunAsync("sh", ["-c", "modprobe --quiet --all overlay nf_conntrack"], cancellationToken: cancellationToken);

    /// <summary>For CNI plugins that put pods on a bridge, such as flannel. Without it, Services fail between the pods of one node.
    /// </summary>
    public static Task LoadBridgeFilterAsync(CancellationToken cancellationToken) =>
        Tool.RunAsync("sh", ["-c", "modprobe --quiet br_netfilter"], cancellationToken: cancellationToken);

    /// <summary>A limit that cannot be raised, as in a container, is left to <c>mk doctor</c>.</summary>
    public void Raise()
    {
        foreach (var (name, least) in Limits)
        {
            if (Read(name) is not { } value || value >= least || !TryWrite(name, $"{least}")) continue;
            Directory.CreateDirectory(notes);
            File.WriteAllText(Path.Combine(notes, name), $"{value}");
        }
    }

    /// <summary>Keeps a value that somebody else has set meanwhile.</summary>
    public void Restore()
    {
        if (!Directory.Exists(notes)) return;
        foreach (var (name, least) in Limits)
        {
            if (Path.Combine(notes, name) is var note && File.Exists(note) && Read(name) == least) TryWrite(name, File.ReadAllText(note));
        }

        Directory.Delete(notes, recursive: true);
    }

    private string FileOf(string name) => Path.Combine(sysctls, name.Replace('.', '/'));

    private long? Read(string name) =>
        File.Exists(FileOf(name)) ? long.Parse(File.ReadAllText(FileOf(name)), CultureInfo.InvariantCulture) : null;

    private bool TryWrite(string name, string value)
    {
        try
        {
            File.WriteAllText(FileOf(name), value);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
