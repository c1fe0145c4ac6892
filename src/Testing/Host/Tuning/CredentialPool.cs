using System.Collections.Concurrent;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Credentials;

namespace MiniKube.Testing.Host.Tuning;

/// <summary>Passes the keys and certificates of a cluster that has stopped on to a new one, because generating them slows the start of
/// a control plane. Running clusters never share them, so a client that reaches the wrong port is still refused.</summary>
internal sealed class CredentialPool
{
    private readonly ConcurrentStack<Credentials> _free = new();
    private readonly ConcurrentDictionary<string, Credentials> _used = new(StringComparer.Ordinal);

    /// <param name="Server">The address in the kubeconfigs.</param>
    /// <param name="Files">By their relative paths, as they were before a test could change them.</param>
    private sealed record Credentials(string Server, Dictionary<string, string> Files);

    /// <summary>Does for a new folder what <see cref="ClusterCredentials.Ensure"/> does.</summary>
    public void Provide(ClusterPaths paths, string server)
    {
        if (_free.TryPop(out var credentials))
        {
            paths.CreateFolders();
            foreach (var (name, text) in credentials.Files)
                PemFiles.WritePrivate(Path.Combine(paths.Root, name), text.Replace(credentials.Server, server, StringComparison.Ordinal));
        }
        else
        {
            ClusterCredentials.Ensure(paths, server);
            credentials = new(server, Directory.GetFiles(paths.Root, "*", SearchOption.AllDirectories)
                .ToDictionary(file => Path.GetRelativePath(paths.Root, file), File.ReadAllText, StringComparer.Ordinal));
        }

        _used[paths.Root] = credentials;
    }

    /// <summary>Takes back the credentials of a cluster that has stopped, if they came from here.</summary>
    public void Release(ClusterPaths paths)
    {
        if (_used.TryRemove(paths.Root, out var credentials)) _free.Push(credentials);
    }
}
