namespace MiniKube.Node.Kubelet.Model;

/// <summary>Translates between the folders that manifests expect on a node, and those that this node uses. Unlike in Kubernetes, they can
/// differ, because a node may share its machine with other nodes, or with the files of another Kubernetes. Pure.</summary>
/// <param name="folders">Absolute paths without a trailing slash. A path outside all of them is returned unchanged.</param>
public sealed class StandardPaths(params (string Standard, string Own)[] folders)
{
    public const string Kubelet = "/var/lib/kubelet";
    public const string PodLogs = "/var/log/pods";
    public const string ContainerLogs = "/var/log/containers";
    public const string CniConfiguration = "/etc/cni/net.d";
    public const string CniPrograms = "/opt/cni/bin";

    public string ToOwn(string path) => Translate(path, folders);

    public string ToStandard(string path) => Translate(path, folders.Select(f => (f.Own, f.Standard)));

    /// <summary>The standard folders whose parent is the given one.</summary>
    public IEnumerable<string> Inside(string folder) =>
        folders.Select(f => f.Standard).Where(standard => Path.GetDirectoryName(standard) == Clean(folder));

    /// <summary>The longest match counts, because the logs can be inside the kubelet's folder.</summary>
    private static string Translate(string path, IEnumerable<(string From, string To)> pairs)
    {
        var clean = Clean(path);
        return pairs.Where(p => $"{clean}/".StartsWith(p.From + "/", StringComparison.Ordinal)).OrderByDescending(p => p.From.Length)
            .Select(p => p.To + clean[p.From.Length..]).FirstOrDefault(path);
    }

    private static string Clean(string path) =>
        path.StartsWith('/') ? "/" + string.Join('/', path.Split('/').Where(step => step is not ("" or "."))) : path;
}
