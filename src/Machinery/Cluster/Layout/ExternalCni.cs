using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>Our pod network for a container runtime that the user runs, in the folder where every runtime looks.</summary>
public static partial class ExternalCni
{
    /// <summary>The kubelet creates it from the template when its node has a pod CIDR.</summary>
    public const string ConfigFile = OwnCni.Configuration + "/10-mk.conflist";

    internal const string TemplateFile = ConfigFile + ".template";

    internal static void Write(ClusterPaths paths, int mtu)
    {
        RegularFiles.Replace(TemplateFile, Template(paths, mtu));
        MachineNetwork.UpdatePodMtu(ConfigFile, mtu);
        BandwidthPlugin.Update(OwnCni.Programs, TemplateFile, ConfigFile);
    }

    /// <summary>The template for our containerd as plain JSON. Machines have only IPv4, so each of its loops runs once.</summary>
    internal static string Template(ClusterPaths paths, int mtu) =>
        Variable().Replace(Loop().Replace(ContainerdProcess.CniTemplate(1, paths, mtu), "$1"), "0.0.0.0/0");

    /// <summary>A configuration that the runtime would use in place of ours, because its name comes first; null if there is none.</summary>
    internal static string? FindPreferred() => !Directory.Exists(OwnCni.Configuration) ? null
        : Directory.EnumerateFiles(OwnCni.Configuration).FirstOrDefault(file =>
            Path.GetExtension(file) is ".conf" or ".conflist" or ".json" && string.CompareOrdinal(file, ConfigFile) < 0);

    internal static void Remove()
    {
        foreach (var file in ((string[])[ConfigFile, TemplateFile]).Where(File.Exists)) File.Delete(file);
    }

    [GeneratedRegex(@"\{\{range.*?\{\{end}}(.*?)\{\{end}}")]
    private static partial Regex Loop();

    [GeneratedRegex(@"\{\{\$\w+}}")]
    private static partial Regex Variable();
}
