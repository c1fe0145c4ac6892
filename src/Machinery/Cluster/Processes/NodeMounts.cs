namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>
/// Gives each node a mount namespace, which outlives its processes. A node sees the mounts of the machine, but keeps those of its pods to
/// itself. A runtime copies and reads the list of all mounts for each container, so the pods of other nodes would slow it down.
/// </summary>
public static class NodeMounts
{
    private const string Folder = "/run/mk/mounts";

    /// <summary>
    /// A namespace is kept by mounting it on a file in a private mount. Linux 6.18 refuses this if its ID is lower than that of the current
    /// one, and each CPU has a range of IDs, so they are tried in turn. Disks that are mounted in the state folder later reach the nodes
    /// only if its mount is shared.
    /// <para>crun refuses to run if it sees controllers in both versions of cgroups, so the list of version 2 is hidden. The tree must
    /// stay: without it, all containers would share a cgroup with the cluster's processes, and could mount it and kill them.</para>
    /// </summary>
    private static readonly string Create = ShellScripts.Inline("create-node-mounts.sh");

    private static readonly string Remove = ShellScripts.Inline("remove-node-mounts.sh");

    /// <summary>Creates the namespaces that are missing.</summary>
    public static Task EnsureAsync(IEnumerable<int> nodes, ClusterPaths paths, CancellationToken cancellationToken) =>
        RunAsync(Create, [Folder, paths.Root, .. nodes.Select(ClusterNetwork.NodeNamespace)], cancellationToken);

    /// <summary>Removes all of them. The kernel removes the mounts of a node when its last process has ended.</summary>
    public static Task RemoveAsync(CancellationToken cancellationToken) => RunAsync(Remove, [Folder], cancellationToken);

    public static bool Exists(int node) => File.Exists($"{Folder}/{ClusterNetwork.NodeNamespace(node)}");

    /// <summary>The options with which nsenter enters the mounts and the network of a node.</summary>
    /// <param name="name">See <see cref="ClusterNetwork.NodeNamespace"/>.</param>
    public static string[] Enter(string name) => [$"--mount={Folder}/{name}", $"--net=/run/netns/{name}"];

    /// <summary>Runs the command that follows with the node's name as host name, and keeps the pid. Pods with <c>hostNetwork</c> inherit
    /// the name from containerd. The UTS namespace holds no other state, so each process can have a new one.</summary>
    public static string[] WithHostName(int node) =>
        ["unshare", "--uts", "sh", "-c", ShellScripts.Inline("with-host-name.sh"), ClusterNetwork.NodeName(node)];

    private static async Task RunAsync(string script, string[] arguments, CancellationToken cancellationToken) =>
        (await Tool.RunAsync("sh", ["-c", script, "mounts", .. arguments], cancellationToken: cancellationToken).ConfigureAwait(false))
        .Require();
}
