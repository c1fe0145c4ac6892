namespace MiniKube.Node.Kubelet.Model;

/// <summary>Where a kubelet keeps things below its root folder. What pods show and secrets they hold is kept from the node's other users by
/// the folders around it, which only the kubelet's user and group can enter.</summary>
public sealed class KubeletPaths(string root, string logRoot)
{
    public const UnixFileMode PrivateFolder = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    public const string SubPathsFolder = "volume-subpaths";

    public string Root => root;

    public string Logs => logRoot;

    /// <summary>Has a link to the log of each container.</summary>
    public string ContainerLogs => root == StandardPaths.Kubelet || logRoot == StandardPaths.PodLogs
        ? StandardPaths.ContainerLogs
        : Path.Combine(root, "container-logs");

    /// <summary>What pods and plugins call the folders of the node. By default, nothing is translated.</summary>
    public StandardPaths Standard { get; init; } = new();

    /// <summary>Where plugins keep their sockets and state.</summary>
    public string Plugins => Path.Combine(root, "plugins");

    public string Pods => Path.Combine(root, "pods");

    /// <summary>A file system in memory for what must not touch the disk.</summary>
    public string Memory => Path.Combine(root, "memory");

    /// <summary>Contains a tmpfs for each pod with files from the API. It exists only if the kubelet can mount them.</summary>
    public string Projected => Path.Combine(root, "projected");

    /// <summary>The file with the ID of the boot in which the kubelet last started.</summary>
    public string BootId => Path.Combine(root, "boot-id");

    /// <summary>The last known pods, one file each.</summary>
    public string Checkpoints => Path.Combine(root, "checkpoints");

    /// <summary>Below it lie the seccomp profiles that pods can name.</summary>
    public string SeccompProfiles => Path.Combine(root, "seccomp");

    /// <summary>What is mounted for which pod, one file per volume.</summary>
    public string VolumeRecords => Path.Combine(root, "volumes");

    /// <summary>Who may use the images that were pulled with credentials.</summary>
    public string ImageAccess => Path.Combine(root, "image-access");

    /// <summary>Where plugins announce themselves by a socket.</summary>
    public string PluginRegistry => Path.Combine(root, "plugins_registry");

    /// <summary>Has the sockets of device plugins, and the one at which they register.</summary>
    public string DevicePlugins => Path.Combine(root, "device-plugins");

    /// <summary>The file that records which container has which device of a plugin. Plugins do not mount its folder.</summary>
    public string DeviceAssignments => Path.Combine(root, "device-assignments.json");

    /// <summary>Has the socket of the PodResources API.</summary>
    public string PodResources => Path.Combine(root, "pod-resources");

    /// <summary>Where a CSI driver prepares a volume for all pods of the node.</summary>
    public string CsiStaging(string driver, string volume) =>
        Path.Combine(root, "plugins", "kubernetes.io", "csi", Step(driver), Step(volume), "globalmount");

    /// <summary>Where the disk image of a local volume is mounted for all pods of the node.</summary>
    public string LoopStaging(string volume) => Path.Combine(root, "plugins", "mk.dev", "loop", Step(volume));

    /// <summary>Where a disk of the node is mounted for all its pods.</summary>
    public string DiskStaging(string volume) => Path.Combine(root, "plugins", "mk.dev", "disk", Step(volume));

    public string VolumeRecord(string podUid, string volume) => Path.Combine(VolumeRecords, $"{Step(podUid)}_{Step(volume)}.json");

    public string Pod(string uid) => Path.Combine(Pods, Step(uid));

    /// <summary>Where the pod's own file system is mounted. The folder exists only if the pod has one.</summary>
    public string PodDisk(string uid) => Path.Combine(Pod(uid), "disk");

    /// <summary>The folder used to test whether the node can mount disk images.</summary>
    public string DiskProbe => Path.Combine(root, "disk-probe");

    public string EmptyDir(string uid, string name) => Path.Combine(Writable(uid), "volumes", "kubernetes.io~empty-dir", Step(name));

    public string PodInMemory(string uid) => Path.Combine(Memory, Step(uid));

    public string PodProjected(string ns, string uid) => Path.Combine(Projected, Step($"{ns}_{uid}"));

    public string ProjectedVolume(string ns, string uid, string name) => Path.Combine(PodProjected(ns, uid), Step(name));

    public string Volume(string uid, string plugin, string name) => Path.Combine(Pod(uid), "volumes", Escape(plugin), Step(name));

    /// <summary>A link to the device of a block volume.</summary>
    public string VolumeDevice(string uid, string plugin, string name) =>
        Path.Combine(Pod(uid), "volumeDevices", Escape(plugin), Step(name));

    public string MemoryVolume(string uid, string plugin, string name) => Path.Combine(PodInMemory(uid), Escape(plugin), Step(name));

    /// <summary>Resolved environments of a pod's containers, for restarts while the API server is away.</summary>
    public string Environment(string uid, string container) => Path.Combine(PodInMemory(uid), "environment", Step(container));

    /// <summary>A file that the node puts into /etc of the pod's containers.</summary>
    public string SystemFile(string uid, string name) => Path.Combine(Writable(uid), "etc-" + name);

    /// <summary>The file that records the host ID of the pod's root user.</summary>
    public string UserNamespace(string uid) => Path.Combine(Pod(uid), "userns");

    /// <summary>The IDs of the containers that were killed for a restart, one file per container name.</summary>
    public string ReplacedContainers(string uid) => Path.Combine(Pod(uid), "replaced");

    public string Container(string uid, string container) => Path.Combine(Writable(uid), "containers", Step(container));

    /// <summary>The writable layer of a container's latest instance. It exists only on a mounted <see cref="PodDisk"/>.</summary>
    public string Layer(string uid, string container) => Path.Combine(Container(uid, container), "layer");

    /// <summary>Where an image of the pod is mounted while it is checked.</summary>
    public string CheckedImage(string uid) => Path.Combine(Pod(uid), "image");

    public string SubPaths(string uid) => Path.Combine(Pod(uid), SubPathsFolder);

    public string SubPaths(string uid, string container) => Path.Combine(SubPaths(uid), Step(container));

    /// <summary>Creates the folders that other software mounts, and expects to exist before the first pod starts.</summary>
    public void CreateSharedFolders()
    {
        foreach (var folder in (string[])[Plugins, PluginRegistry, DevicePlugins, PodResources, Logs])
            Directory.CreateDirectory(folder, PrivateFolder);
        Directory.CreateDirectory(ContainerLogs);
    }

    /// <summary>Makes a folder that other users of the node cannot enter, or closes one that is there.</summary>
    public static void MakePrivate(string folder)
    {
        Directory.CreateDirectory(folder, PrivateFolder);
        File.SetUnixFileMode(folder, PrivateFolder);
    }

    /// <summary>The folder for everything that the pod's containers can write to.</summary>
    private string Writable(string uid) => Directory.Exists(PodDisk(uid)) ? PodDisk(uid) : Pod(uid);

    // Names come from the API server, which has checked them: one that is a path would be its fault, and must do no harm here.
    private static string Step(string name) =>
        name is "" or "." or ".." || name.AsSpan().IndexOfAny('/', '\0') >= 0
            ? throw new IOException($"\"{name}\" cannot be the name of a folder")
            : name;

    private static string Escape(string plugin) => plugin.Replace('/', '~');
}
