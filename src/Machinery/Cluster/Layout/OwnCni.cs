namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>With <c>--pod-network=none</c>, containerd looks where CNI plugins install themselves.</summary>
internal static class OwnCni
{
    public const string Programs = "/opt/cni/bin";
    public const string Configuration = "/etc/cni/net.d";

    /// <summary>containerd needs <c>loopback</c> there, and most plugins expect the other standard ones. Existing files stay.</summary>
    /// <param name="standard">The folder of the distribution's plugins.</param>
    public static void Prepare(string standard)
    {
        Directory.CreateDirectory(Programs);
        Directory.CreateDirectory(Configuration);
        foreach (var plugin in Directory.EnumerateFiles(standard))
        {
            var copy = Path.Combine(Programs, Path.GetFileName(plugin));
            // An empty file is what a power cut has left of a copy.
            if (Path.Exists(copy) && new FileInfo(copy) is not { Exists: true, Length: 0 }) continue;
            File.Copy(plugin, copy + ".new", overwrite: true);
            File.Move(copy + ".new", copy, overwrite: true);
        }
    }
}
