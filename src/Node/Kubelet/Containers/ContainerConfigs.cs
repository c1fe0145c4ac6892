using System.Globalization;
using System.Text;
using Google.Protobuf;
using MiniKube.Machinery.Api.Records;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Everything a container's CRI description is made from.</summary>
public sealed record ContainerInputs
{
    public required Pod Pod { get; init; }

    public required Container Container { get; init; }

    public required string ImageRef { get; init; }

    public string ImageName { get; init; } = "";

    public string ImageDigest { get; init; } = "";

    public ImageUser ImageUser { get; init; } = new(null, "");

    public int RestartCount { get; init; }

    public required IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; }

    public IReadOnlyList<Cri.Mount> Mounts { get; init; } = [];

    public IReadOnlyList<Cri.Device> Devices { get; init; } = [];

    /// <summary>The file on the node behind the termination message path; empty for none.</summary>
    public string TerminationMessageFile { get; init; } = "";

    public long NodeMemoryBytes { get; init; }

    public bool HasCgroupV2 { get; init; }

    public bool CanLimitSwap { get; init; }

    public MemoryPolicy Memory { get; init; } = MemoryPolicy.Default;

    /// <summary>The period of CPU limits, in microseconds.</summary>
    public long CpuPeriod { get; init; } = CgroupLimits.DefaultCpuPeriod;

    /// <summary>The folder of the seccomp profiles that pods can name.</summary>
    public string SeccompProfiles { get; init; } = "/var/lib/kubelet/seccomp";

    /// <summary>Whether a container that names no seccomp profile gets the runtime's.</summary>
    public bool SeccompDefault { get; init; }

    /// <summary>The container whose process namespace this one joins.</summary>
    public string? TargetId { get; init; }

    /// <summary>The user namespace of the pod, if it has one.</summary>
    public Cri.UserNamespace? Users { get; init; }
}

/// <summary>Makes the CRI description of a container. Pure.</summary>
public static class ContainerConfigs
{
    public const string DefaultTerminationMessagePath = "/dev/termination-log";

    /// <exception cref="ContainerConfigException">The settings contradict each other, or a mount path is not allowed.</exception>
    public static Cri.ContainerConfig Build(ContainerInputs inputs)
    {
        var (pod, container) = (inputs.Pod, inputs.Container);
        var env = inputs.Environment.ToDictionary(p => p.Key, p => p.Value, StringComparer.Ordinal);
        var config = new Cri.ContainerConfig
        {
            Metadata = new Cri.ContainerMetadata { Name = container.Name, Attempt = (uint)inputs.RestartCount },
            Image = new Cri.ImageSpec { Image = inputs.ImageRef, UserSpecifiedImage = container.Image ?? "" },
            WorkingDir = container.WorkingDir ?? "",
            LogPath = LogPath(container.Name, inputs.RestartCount),
            Stdin = container.Stdin == true,
            StdinOnce = container.StdinOnce == true,
            Tty = container.Tty == true,
            Linux = new Cri.LinuxContainerConfig
            {
                Resources = CgroupLimits.ForContainer(pod, container, inputs.NodeMemoryBytes, inputs.HasCgroupV2, inputs.CanLimitSwap,
                    inputs.CpuPeriod, inputs.Memory),
                SecurityContext = SecurityContexts.Build(pod, container, inputs.ImageUser, inputs.SeccompProfiles, inputs.Users,
                    inputs.SeccompDefault),
            },
        };
        if (inputs.TargetId is { } target)
        {
            config.Linux.SecurityContext.NamespaceOptions.Pid = Cri.NamespaceMode.Target;
            config.Linux.SecurityContext.NamespaceOptions.TargetId = target;
        }
        config.Command.AddRange(Expand(container.Command, env, EnvironmentBuilder.SizeLimit(pod, container)));
        config.Args.AddRange(Expand(container.Args, env, EnvironmentBuilder.SizeLimit(pod, container)));
        config.Envs.AddRange(inputs.Environment.Select(p => new Cri.KeyValue { Key = p.Key, Value = ByteString.CopyFromUtf8(p.Value) }));
        config.Mounts.AddRange(inputs.Mounts.Select(mount => MapIds(Checked(mount), inputs.Users)));
        config.Devices.AddRange(inputs.Devices);
        Label(config, inputs);
        return config;
    }

    /// <summary>Below the pod's log folder.</summary>
    public static string LogPath(string container, int restartCount) =>
        $"{container}/{restartCount.ToString(CultureInfo.InvariantCulture)}.log";

    /// <summary>Recent versions of crun take a volume at / for the root of the container. If its <c>dev</c> is a link, they create devices
    /// at the target on the node. They also truncate a path at a zero byte.</summary>
    private static Cri.Mount Checked(Cri.Mount mount) =>
        mount.ContainerPath.Contains('\0') || Path.GetFullPath(mount.ContainerPath, "/") == "/"
            ? throw new ContainerConfigException("a mount path must not be / or contain a zero byte")
            : mount;

    /// <summary>With these mappings, a file has the same owner in the container as on the node, so volumes need no change of ownership.
    /// </summary>
    private static Cri.Mount MapIds(Cri.Mount mount, Cri.UserNamespace? users) =>
        users is null ? mount : new Cri.Mount(mount) { UidMappings = { users.Uids }, GidMappings = { users.Gids } };

    private static IEnumerable<string> Expand(IEnumerable<string>? texts, IReadOnlyDictionary<string, string> env, int limit)
    {
        var size = 0L;
        foreach (var text in texts ?? [])
        {
            var expanded = VariableExpansion.Expand(text, name => env.GetValueOrDefault(name));
            size += expanded.Length;
            if (size > limit)
                throw new ContainerConfigException(
                    EnvironmentBuilder.Size.Refuse($"the container's command is larger than {limit} bytes"));
            yield return expanded;
        }
    }

    /// <summary>The runtime lists the containers of all pods in one message of 16 MiB at most. So only what can be resized is kept of a
    /// thousand resources.</summary>
    private static string Resources(ResourceRequirements resources)
    {
        const int most = 4096;
        var all = ApiJson.Serialize(resources);
        return Encoding.UTF8.GetString(all.Length <= most ? all : ApiJson.Serialize(PodResize.Resizable(resources)));
    }

    private static void Label(Cri.ContainerConfig config, ContainerInputs inputs)
    {
        var (pod, container) = (inputs.Pod, inputs.Container);
        config.Labels[RuntimeLabels.PodName] = pod.Name;
        config.Labels[RuntimeLabels.PodNamespace] = pod.Namespace;
        config.Labels[RuntimeLabels.PodUid] = pod.Uid;
        config.Labels[RuntimeLabels.ContainerName] = container.Name;
        // Not an annotation: containerd replaces those with what the image says if it is a checkpoint.
        config.Labels[RuntimeLabels.TerminationMessageFile] = inputs.TerminationMessageFile;
        // For the status. The runtime reports the first names of the image, which may be those of another tenant's private repository.
        config.Annotations[RuntimeLabels.ImageName] = inputs.ImageName;
        config.Annotations[RuntimeLabels.ImageDigest] = inputs.ImageDigest;
        config.Annotations[RuntimeLabels.ContainerHash] = ContainerHash.Text(container);
        config.Annotations[RuntimeLabels.RestartCount] = inputs.RestartCount.ToString(CultureInfo.InvariantCulture);
        config.Annotations[RuntimeLabels.TerminationMessagePolicy] = container.TerminationMessagePolicy ?? "File";
        config.Annotations[RuntimeLabels.Resources] = Resources(InheritedLimits.Effective(pod, container));
        if (pod.Spec?.TerminationGracePeriodSeconds is { } grace)
            config.Annotations[RuntimeLabels.GracePeriod] = grace.ToString(CultureInfo.InvariantCulture);
    }
}
