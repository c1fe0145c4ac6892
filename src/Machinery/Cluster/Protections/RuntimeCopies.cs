namespace MiniKube.Machinery.Cluster.Protections;

/// <summary>Nodes run copies of crun and runc. Ubuntu has AppArmor profiles for the paths of the originals, which stay on pods that cannot
/// gain privileges, and deny their sockets and signals.</summary>
internal static class RuntimeCopies
{
    public static string Folder(ClusterPaths paths) => Path.Combine(paths.Root, "runtimes");

    /// <summary>Renews the copies whose original has changed. A script is not copied, because it may need the files beside it.</summary>
    /// <param name="find">Returns the path of a program.</param>
    public static void Ensure(ClusterPaths paths, Func<string, string?> find)
    {
        Directory.CreateDirectory(Folder(paths));
        foreach (var name in (string[])[RuntimeNames.Crun, RuntimeNames.Runc])
        {
            var copy = Path.Combine(Folder(paths), name);
            if (find(name) is not { } original || File.ReadAllBytes(original) is not [0x7F, (byte)'E', (byte)'L', (byte)'F', ..] program)
            {
                File.Delete(copy);
            }
            else if (!File.Exists(copy) || !File.ReadAllBytes(copy).AsSpan().SequenceEqual(program))
            {
                File.Copy(original, copy + ".new", overwrite: true);
                File.Move(copy + ".new", copy, overwrite: true);
            }
        }
    }
}
