using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>On a machine, containerd keeps the network namespaces of pods in <c>/var/run/netns</c>, beside those of other programs. One
/// that outlives its cluster keeps its route, and so its address from the pods of the next cluster.</summary>
internal static partial class PodNetworkNamespaces
{
    /// <summary>Removes those that a killed containerd has left, and returns their number. The pods must have ended.</summary>
    /// <param name="unmount">Returns whether something was mounted on the file.</param>
    public static int Remove(ClusterPaths paths, Func<string, bool> unmount)
    {
        var removed = 0;
        foreach (var file in Recorded(paths, "/var/lib/cni/results").Where(File.Exists))
        {
            if (unmount(file)) removed++;
            try
            {
                File.Delete(file);
            }
            catch (IOException)
            {
                // Another program has a copy of the mount. The next boot removes it.
            }
        }

        return removed;
    }

    /// <summary>The files of the namespaces that our containerd has connected to our pod network, and has not torn down.</summary>
    /// <param name="results">Where CNI records each connection, with the configuration that it has used.</param>
    internal static List<string> Recorded(ClusterPaths paths, string results) =>
        File.Exists(ContainerdProcess.ConfigFile(1, paths)) && Directory.Exists(results)
            ? [.. Directory.GetFiles(results, "podnet-*").Select(file => Read(file, $"\"{paths.Node(1)}/")).OfType<string>()]
            : [];

    /// <param name="mark">A text that only our configuration has.</param>
    private static string? Read(string file, string mark)
    {
        try
        {
            var record = JsonElement.Parse(File.ReadAllBytes(file));
            var config = Encoding.UTF8.GetString(record.GetProperty("config").GetBytesFromBase64());
            if (!config.Contains(mark, StringComparison.Ordinal)) return null;
            return record.GetProperty("result").GetProperty("interfaces").EnumerateArray()
                .Select(link => link.TryGetProperty("sandbox", out var path) ? path.ToString() : "").FirstOrDefault(Standard().IsMatch);
        }
        catch (Exception e) when (e is JsonException or IOException or InvalidOperationException or KeyNotFoundException or FormatException
            or UnauthorizedAccessException)
        {
            return null; // a power cut has damaged it, or it belongs to another program
        }
    }

    [GeneratedRegex(@"\A/var/run/netns/cni-[0-9a-f-]+\z")]
    private static partial Regex Standard();
}
