using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Mounts the folders of a node at the standard paths, for the programs on the node. Their files stay in the state folder.
/// The kubelet translates the paths of volumes by itself, so a folder that cannot be mounted is only reported.</summary>
internal sealed class NodeFolders(int node, ClusterPaths paths)
{
    public const string StandardCniConfiguration = "/etc/cni/net.d";
    public const string StandardCniPrograms = "/opt/cni/bin";

    public string Kubelet => Path.Combine(paths.Node(node), "kubelet");

    public string CniConfiguration => Path.Combine(paths.Node(node), "cni");

    public string CniPrograms => Path.Combine(paths.Node(node), "cni-bin");

    private string Record => Path.Combine(paths.Run, "mount-points");

    /// <summary>The kubelet's folder is first: if another Kubernetes has it, the empty folders after it are not ours either.</summary>
    private (string Own, string Standard)[] OfKubelet =>
        [(Kubelet, "/var/lib/kubelet"), (paths.PodLogs(node), "/var/log/pods"), (Kubelet + "/container-logs", "/var/log/containers")];

    private (string Own, string Standard)[] All =>
        [.. OfKubelet, (CniConfiguration, StandardCniConfiguration), (CniPrograms, StandardCniPrograms)];

    /// <summary>Drivers describe their devices to the runtime here. A node that is a whole machine uses the machine's folders.</summary>
    private (string Own, string Standard)[] OfCdi =>
        [(Path.Combine(paths.Node(node), "cdi"), "/etc/cdi"), (Path.Combine(paths.Node(node), "cdi-run"), "/var/run/cdi")];

    /// <summary>Covers what the machine has at these paths, for this node only.</summary>
    public Task MountInNamespaceAsync(Progress progress, CancellationToken cancellationToken) =>
        MountAsync(NodeMounts.Enter(ClusterNetwork.NodeNamespace(node)), "cover", [.. All, .. OfCdi], progress, cancellationToken);

    /// <summary>Covers no files.</summary>
    public Task MountOnMachineAsync(MachineSpec machine, Progress progress, CancellationToken cancellationToken) =>
        MountAsync([], "spare", HasCniFolders(machine) ? All : OfKubelet, progress, cancellationToken);

    /// <summary>A CNI plugin or a runtime that the user installs has the machine's own CNI folders instead.</summary>
    public static bool HasCniFolders(MachineSpec machine) => machine is { HasPodNetwork: true, RuntimeEndpoint: null };

    /// <summary>Removes the mounts on the machine, and the mount points that any node has created. The pods must have ended.</summary>
    public Task ReleaseAsync(CancellationToken cancellationToken) => Tool.RunAsync("sh",
        ["-c", ShellScripts.Inline("unmount-node-folders.sh"), "folders", Record, .. Words(All)], cancellationToken: cancellationToken);

    private static IEnumerable<string> Words((string Own, string Standard)[] folders) =>
        folders.SelectMany(folder => (string[])[folder.Own, folder.Standard]);

    private async Task MountAsync(string[] namespaces, string mode, (string Own, string Standard)[] folders, Progress progress,
        CancellationToken cancellationToken)
    {
        foreach (var (own, _) in folders) Directory.CreateDirectory(own);
        // At their standard path, the logs are not behind the kubelet's private folder.
        foreach (var folder in (string[])[Kubelet, paths.PodLogs(node)])
            FileModes.Set(folder, FileModes.PrivateFolder | UnixFileMode.GroupRead | UnixFileMode.GroupExecute);
        string[] command = ["sh", "-c", ShellScripts.Inline("mount-node-folders.sh"), "folders", Record, mode, .. Words(folders)];
        var result = await Tool.RunInAsync(namespaces, command, null, cancellationToken).ConfigureAwait(false);
        foreach (var line in result.Require().Split('\n', StringSplitOptions.RemoveEmptyEntries)) progress.WarnOnce("folders", line);
    }
}
