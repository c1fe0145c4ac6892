using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Cluster;

/// <summary>Where the files of a cluster are. All of them are in one state folder.</summary>
public sealed record ClusterPaths(string Root)
{
    public const string DefaultRoot = "/var/lib/mk";

    /// <summary>The folder with all executables; by default this program's own.</summary>
    public string Binaries { get; init; } = ProgramForm.Current.Folder;

    public string SpecFile => Path.Combine(Root, "cluster.json");

    public string Pki => Path.Combine(Root, "pki");

    public string Conf => Path.Combine(Root, "conf");

    public string Logs => Path.Combine(Root, "logs");

    /// <summary>The recent steps of each process, for <c>mk trace</c>.</summary>
    public string Traces => Path.Combine(Root, "traces");

    public string Run => Path.Combine(Root, "run");

    public string Images => Path.Combine(Root, "images");

    /// <summary>The data of persistent volumes, in a folder for each node.</summary>
    public string Volumes => Path.Combine(Root, "volumes");

    /// <summary>Where the store writes its scheduled backups.</summary>
    public string Backups => Path.Combine(Root, "backups");

    public string AdminKubeconfig => Path.Combine(Conf, "admin.conf");

    /// <summary>A shell script that exports what etcdctl needs to reach the store.</summary>
    public string EtcdctlEnvironment => Path.Combine(Conf, "etcdctl.env");

    /// <summary>What the address of the console contains as a proof that its user may read this folder.</summary>
    public string ConsoleToken => Path.Combine(Conf, "console.token");

    /// <summary>What the cloud controller manager's provider <c>local</c> consists of.</summary>
    public string CloudConfig => Path.Combine(Conf, "cloud.yaml");

    /// <summary>The key with which the API servers encrypt Secrets.</summary>
    public string EncryptionConfig => PkiFile("encryption.yaml");

    /// <summary>Only a path, for plans. Whoever starts the program calls <see cref="ProgramForm.Provide"/> first.</summary>
    public string Binary(string name) => Path.Combine(Binaries, name);

    public string Log(string process) => Path.Combine(Logs, process + ".log");

    public string Trace(string process) => Path.Combine(Traces, process + ".jsonl");

    public string Store(int n) => Path.Combine(Root, $"store-{n}");

    public string Node(int n) => Path.Combine(Root, "nodes", ClusterNetwork.NodeName(n));

    /// <summary>The manifests of the static pods of a node. For <c>mk ssh</c>, it is <c>/etc/kubernetes/manifests</c>.</summary>
    public string Manifests(int n) => Path.Combine(Node(n), "kubernetes", "manifests");

    public string ContainerdSocket(int n) => Path.Combine(Node(n), "containerd.sock");

    /// <summary>Where containerd has a folder for each running container of a node.</summary>
    internal string Containers(int n) => Path.Combine(Node(n), "containerd-state/io.containerd.runtime.v2.task/k8s.io");

    internal string PodLogs(int n) => Path.Combine(Node(n), "kubelet", "logs");

    public string Kubeconfig(string component) => Path.Combine(Conf, component + ".conf");

    public string PkiFile(string name) => Path.Combine(Pki, name);

    /// <summary>The state folder of a container. Those of nodes have their own, which the console has mounted; all others share this one.
    /// </summary>
    public ClusterPaths Of(string container) =>
        Path.Combine(Root, "containers", container) is var own && Directory.Exists(own) ? this with { Root = own } : this;

    /// <summary>The folder given by <c>--state</c>, else by <c>MK_STATE</c>, else <see cref="DefaultFolders.Chosen"/>.</summary>
    /// <exception cref="ClusterException">The option is empty.</exception>
    public static ClusterPaths From(string? option) => Named(option) ?? DefaultFolders.Current().Chosen;

    /// <summary>The folder given by <c>--state</c>, else by <c>MK_STATE</c>, as an absolute path; null if there is none.</summary>
    /// <exception cref="ClusterException">The option is empty.</exception>
    public static ClusterPaths? Named(string? option) => option is "" ? throw new ClusterException("--state must not be empty")
        : (option ?? Environment.GetEnvironmentVariable("MK_STATE")) is { Length: > 0 } folder ? new(Path.GetFullPath(folder)) : null;

    /// <summary>Creates the folders. Logs and lock files are private, because any user who can read a file can also lock it.</summary>
    public void CreateFolders()
    {
        foreach (var folder in new[] { Root, Pki, Path.Combine(Pki, "etcd"), Conf, Logs, Run, Images }) Directory.CreateDirectory(folder);
        foreach (var folder in new[] { Pki, Conf, Logs, Run }) FileModes.Set(folder, FileModes.PrivateFolder);
    }
}
