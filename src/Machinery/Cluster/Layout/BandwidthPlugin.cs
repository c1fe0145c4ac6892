using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The CNI plugin that applies a pod's bandwidth annotations. It asks nothing of the kernel for a pod without them. But no pod
/// could start if the configuration named a missing program, so it is named only while it is installed.</summary>
internal static class BandwidthPlugin
{
    private const string Predecessor = """{"type": "portmap", "capabilities": {"portMappings": true}}""";
    private const string Entry = ",\n  " + """{"type": "bandwidth", "capabilities": {"bandwidth": true}}""";

    /// <summary>Adds the plugin to our configurations, or removes it. The runtime reloads them, and running pods are not affected.
    /// </summary>
    /// <param name="programs">The folder of the CNI plugins.</param>
    /// <param name="files">A template, and the configuration that was generated from it once. They need not exist.</param>
    public static void Update(string programs, params string[] files)
    {
        var wanted = File.Exists(Path.Combine(programs, "bandwidth")) ? Predecessor + Entry : Predecessor;
        foreach (var file in files)
        {
            if (RegularFiles.ReadEnd(file) is not { } before) continue;
            var without = before.Replace(Entry, "", StringComparison.Ordinal);
            // The user may have added the plugin already, and it fails if it runs twice.
            if (without.Contains("\"bandwidth\"", StringComparison.Ordinal)) continue;
            var text = without.Replace(Predecessor, wanted, StringComparison.Ordinal);
            if (text != before) RegularFiles.Replace(file, text);
        }
    }
}
