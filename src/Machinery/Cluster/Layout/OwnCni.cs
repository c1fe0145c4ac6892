using MiniKube.Machinery.Cluster.Machine;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>With <c>--pod-network=none</c>, containerd looks where CNI plugins install themselves.</summary>
internal static class OwnCni
{
    public const string Programs = NodeFolders.StandardCniPrograms;
    public const string Configuration = NodeFolders.StandardCniConfiguration;

    /// <summary>containerd needs <c>loopback</c> there, and most plugins expect the other standard ones. Existing files stay.</summary>
    /// <param name="standard">The folder of the distribution's plugins.</param>
    public static void Prepare(string standard)
    {
        Directory.CreateDirectory(Programs);
        Directory.CreateDirectory(Configuration);
        CopyMissing(standard, Programs);
    }

    public static void CopyMissing(string standard, string folder)
    {
        foreach (var plugin in Directory.EnumerateFiles(standard).Where(f => File.ResolveLinkTarget(f, true)?.Exists != false))
        {
            var copy = Path.Combine(folder, Path.GetFileName(plugin));
            // An empty file is what a power cut has left of a copy.
            if (Path.Exists(copy) && new FileInfo(copy) is not { Exists: true, Length: 0 }) continue;
            File.Copy(plugin, copy + ".new", overwrite: true);
            File.Move(copy + ".new", copy, overwrite: true);
        }
    }
}
