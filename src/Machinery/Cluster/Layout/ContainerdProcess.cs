using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>
/// The containerd of a node. It is started by nsenter and not by `ip netns exec`, which would remount /sys and hide the cgroups.
/// </summary>
public static class ContainerdProcess
{
    public static ProcessSpec Of(int n, ClusterPaths paths)
    {
        var name = $"containerd-{ClusterNetwork.NodeName(n)}";
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.Containerd,
            Node = n,
            NetworkNamespace = ClusterNetwork.NodeNamespace(n),
            FileName = "containerd",
            Address = "unix://" + paths.ContainerdSocket(n),
            LogFile = paths.Log(name),
            Arguments = ["-c", ConfigFile(n, paths)],
        };
    }

    public static string ConfigFile(int n, ClusterPaths paths) => Path.Combine(paths.Node(n), "containerd.toml");

    public static string RegistryFolder(int n, ClusterPaths paths) => Path.Combine(paths.Node(n), "certs.d");

    /// <summary>containerd generates this file from <see cref="CniTemplate"/>, and chooses its name.</summary>
    public static string CniConfigFile(int n, ClusterPaths paths) => Path.Combine(paths.Node(n), "cni", "10-containerd-net.conflist");

    /// <summary>All paths are in the folder of the node, because every containerd of a machine has the same defaults.</summary>
    /// <param name="runtime">The program that runs containers, unless a RuntimeClass asks for runc. Null for crun, which takes half
    /// the CPU time.</param>
    /// <param name="shims">Further handlers.</param>
    public static string Config(int n, ClusterPaths paths, string? runtime = null, IReadOnlyList<RuntimeShim>? shims = null) =>
        Config(n, paths, HostRuntime.Read() with { Shims = shims ?? [], Nvidia = NvidiaRuntimes.None }, runtime);

    internal static string Config(int n, ClusterPaths paths, RuntimeMachine machine, string? runtime = null)
    {
        runtime ??= GuardedRuntimes.FileOf(n, paths, GuardedRuntimes.Crun);
        var node = paths.Node(n);
        var handlers = new[] { runtime, GuardedRuntimes.FileOf(n, paths, GuardedRuntimes.Runc) }
            .Concat(machine.Nvidia.Handlers.Select(handler => GuardedRuntimes.FileOf(n, paths, handler)))
            .DistinctBy(Path.GetFileName).Select(program => Handler(node, program, machine.HasSystemd))
            .Concat(machine.Shims.Select(shim => Handler(shim, GuardedRuntimes.RunscOptionsOf(n, paths))));
        var hasOwnCni = machine.HasOwnCni;
        var cniPrograms = machine.HasNodeCniPrograms ? new NodeFolders(n, paths).CniPrograms : machine.CniFolder;
        return $"""
            version = 2
            root = "{node}/containerd"
            state = "{node}/containerd-state"
            oom_score = 0
            disabled_plugins = [
              "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs",
              "io.containerd.snapshotter.v1.devmapper", "io.containerd.internal.v1.opt",
              # The restart monitor, by its names in 1.x and 2.x. It runs any program of the node that a label of an image names.
              "io.containerd.internal.v1.restart", "io.containerd.monitor.container.v1.restart",
            ]

            [grpc]
              address = "{paths.ContainerdSocket(n)}"

            # Since containerd 2.0, this plugin is enabled by default, with one socket for the whole machine.
            [plugins."io.containerd.nri.v1.nri"]
              disable = true

            [plugins."io.containerd.grpc.v1.cri"]
              sandbox_image = "{Images.PauseImage.Name}"
              # The agents of Istio and of other CNI plugins look for the namespaces of pods in /var/run/netns.
              netns_mounts_under_state_dir = {(hasOwnCni || machine.IsWholeMachine ? "false" : "true")}
              restrict_oom_score_adj = {(machine.MayLowerOomScores ? "false" : "true")}
              # The defaults of containerd 2: containers without root can bind ports below 1024, and ping.
              enable_unprivileged_ports = true
              enable_unprivileged_icmp = true
              # Devices are described in /etc/cdi and /var/run/cdi. containerd 1.7 needs this option, and 1.6 ignores it.
              enable_cdi = true
              # Any image can claim to be a checkpoint. Versions without this option ignore it.
              enable_criu = false
              # The kubelet creates the VOLUMEs of an image, where they count as the ephemeral storage of the pod.
              ignore_image_defined_volumes = true
              stream_server_address = "127.0.0.1"
              stream_server_port = "0"
              [plugins."io.containerd.grpc.v1.cri".cni]
                bin_dir = "{(hasOwnCni ? OwnCni.Programs : cniPrograms)}"
                conf_dir = "{(hasOwnCni ? OwnCni.Configuration : node + "/cni")}"
                conf_template = "{(hasOwnCni ? "" : node + "/cni.template")}"
              [plugins."io.containerd.grpc.v1.cri".containerd]
                snapshotter = "overlayfs"
                default_runtime_name = "{machine.Nvidia.Default ?? Path.GetFileName(runtime)}"
            {string.Join('\n', handlers)}
              [plugins."io.containerd.grpc.v1.cri".registry]
                config_path = "{RegistryFolder(n, paths)}"

            """;
    }

    private static string Handler(string node, string program, bool hasSystemd) => $"""
            [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.{Path.GetFileName(program)}]
              runtime_type = "io.containerd.runc.v2"
              [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.{Path.GetFileName(program)}.options]
                BinaryName = "{program}"
                SystemdCgroup = {(hasSystemd ? "true" : "false")}
                Root = "{node}/{Path.GetFileName(program)}"
        """;

    private static string Handler(RuntimeShim shim, string runscOptions) => $"""
            [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.{shim.Name}]
              runtime_type = "io.containerd.{shim.Name}.{shim.Version}"
              runtime_path = "{shim.File}"
              {(shim.Name == GuardedRuntimes.Runsc
                  ? $"options = {{ TypeUrl = \"io.containerd.runsc.v1.options\", ConfigPath = \"{runscOptions}\" }}" : "")}
        """;

    /// <summary>
    /// The template of the CNI configuration that containerd writes when the kubelet passes it the pod CIDR (CRI UpdateRuntimeConfig). Each
    /// pod has a link of its own to the node. On a bridge, a pod could answer for the addresses of others and read their traffic.
    /// </summary>
    public static string CniTemplate(int n, ClusterPaths paths) => CniTemplate(n, paths, 1500);

    internal static string CniTemplate(int n, ClusterPaths paths, int mtu) => $$$"""
        {"cniVersion": "0.4.0", "name": "podnet", "plugins": [
          {"type": "ptp", "ipMasq": false, "mtu": {{{mtu}}},
           "ipam": {"type": "host-local", "dataDir": "{{{paths.Node(n)}}}/cni-addresses",
            "ranges": [{{range $i, $range := .PodCIDRRanges}}{{if $i}}, {{end}}[{"subnet": "{{$range}}"}]{{end}}],
            "routes": [{{range $i, $route := .Routes}}{{if $i}}, {{end}}{"dst": "{{$route}}"}{{end}}]}},
          {"type": "portmap", "capabilities": {"portMappings": true}}
        ]}

        """;
}
