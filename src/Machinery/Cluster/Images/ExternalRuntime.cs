using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>A container runtime that the user runs. The CRI cannot import images, so it must be one whose own way we know: containerd or
/// CRI-O.</summary>
/// <param name="Endpoint">A result of <see cref="EndpointOf"/>.</param>
public sealed record ExternalRuntime(string Endpoint)
{
    public const string Option = "--container-runtime-endpoint";

    private const string Scheme = "unix://";

    public string Socket => Endpoint[Scheme.Length..];

    /// <exception cref="ClusterException">The text is neither an absolute path nor such a path after <c>unix://</c>.</exception>
    public static string EndpointOf(string text) => text.StartsWith('/') ? Scheme + text
        : text.StartsWith(Scheme + "/", StringComparison.Ordinal) ? text
        : throw new ClusterException($"{Option} must be a socket, such as unix:///run/crio/crio.sock, not \"{text}\"");

    /// <inheritdoc cref="NodeImages.LoadAsync"/>
    public async Task LoadAsync(string archive, string? alias, IReadOnlyDictionary<string, string> fullNames,
        CancellationToken cancellationToken)
    {
        var crio = await IdentifyAsync(cancellationToken).ConfigureAwait(false);
        await (crio is null ? NodeImages.LoadAsync(Socket, archive, alias, fullNames, cancellationToken)
            : crio.LoadAsync(archive, alias, fullNames, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>Whether a process of the container exists. Every runtime puts the ID into the name of the cgroup.</summary>
    internal static bool Runs(string containerId) => Directory.EnumerateDirectories("/proc").Any(process =>
    {
        try
        {
            return char.IsAsciiDigit(process[^1]) && File.ReadAllText($"{process}/cgroup").Contains(containerId, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    });

    /// <returns>Null if it is containerd.</returns>
    /// <exception cref="ClusterException">It is neither, or it is not running.</exception>
    internal async Task<Crio?> IdentifyAsync(CancellationToken cancellationToken)
    {
        if (!Path.Exists(Socket)) throw new ClusterException($"the socket of the container runtime, {Socket}, does not exist");
        if (await Crio.FindAsync(Socket, cancellationToken).ConfigureAwait(false) is { } crio) return crio;
        var isContainerd = Programs.Find("ctr") is not null && (await Tool.RunAsync("ctr", ["-a", Socket, "--timeout=10s", "version"],
            cancellationToken: cancellationToken).ConfigureAwait(false)).ExitCode == 0;
        return isContainerd ? null : throw new ClusterException($"neither CRI-O nor containerd (asked with ctr) responds at {Socket}");
    }
}

/// <summary>The container runtime of a cluster's nodes.</summary>
public static class SpecRuntime
{
    extension(ClusterSpec spec)
    {
        /// <summary>Null if the nodes run our own containerd.</summary>
        public ExternalRuntime? ExternalRuntime => spec.Machine?.RuntimeEndpoint is { } endpoint ? new(endpoint) : null;

        public string RuntimeSocket(int node, ClusterPaths paths) => spec.ExternalRuntime?.Socket ?? paths.ContainerdSocket(node);
    }
}
