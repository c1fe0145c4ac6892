using System.Net;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Reads the name servers that the node has now.</summary>
/// <param name="Machine">The file of the machine's own programs.</param>
/// <param name="Resolved">The file in which systemd-resolved lists the servers that it asks.</param>
internal sealed record NodeResolverFile(string Machine, string Resolved)
{
    public static NodeResolverFile Standard { get; } = new("/etc/resolv.conf", "/run/systemd/resolve/resolv.conf");

    /// <summary>Unlike Kubernetes, takes the servers behind systemd-resolved if the machine's file names a loopback address, which
    /// pods cannot reach. kubeadm and k3s decide the same, but only once.</summary>
    /// <returns>Null if the file does not exist.</returns>
    /// <exception cref="IOException">It cannot be read.</exception>
    public ResolverConfig? Read(string? file)
    {
        var config = Parse(file);
        return file == Machine && config?.Servers.Any(IsLoopback) == true ? Parse(Resolved) ?? config : config;
    }

    private static bool IsLoopback(string server) => IPAddress.TryParse(server, out var address) && IPAddress.IsLoopback(address);

    private static ResolverConfig? Parse(string? file)
    {
        try
        {
            return File.Exists(file) ? ResolverConfig.Parse(File.ReadAllText(file)) : null;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null; // a link without a target
        }
    }
}
