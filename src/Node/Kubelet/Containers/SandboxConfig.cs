using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Settings of this node that sandboxes are made with.</summary>
/// <param name="LogRoot">Folder below which each pod has a folder of logs.</param>
public sealed record SandboxDefaults(
    string LogRoot, string CgroupRoot, IReadOnlyList<string> ClusterDns, string ClusterDomain, ResolverConfig NodeResolver,
    CgroupDriver CgroupDriver = CgroupDriver.Cgroupfs)
{
    /// <summary>The sysctls that pods may set besides the safe ones: names, and prefixes that end in <c>*</c>.</summary>
    public IReadOnlyList<string> UnsafeSysctls { get; init; } = [];

    /// <summary>Whether a container that names no seccomp profile gets the runtime's.</summary>
    public bool SeccompDefault { get; init; }
}

/// <summary>Makes the CRI description of a pod's sandbox. Pure.</summary>
public static class SandboxConfig
{
    private const int MaxMetadata = 16 * 1024;
    private const int MaxHostnameLength = 64;

    /// <param name="users">The user namespace of the pod, if it has one.</param>
    /// <exception cref="ContainerConfigException">The user namespace is missing, the host name is too long, or a bandwidth annotation is
    /// invalid.</exception>
    public static Cri.PodSandboxConfig Build(Pod pod, uint attempt, SandboxDefaults defaults, Cri.UserNamespace? users = null)
    {
        var spec = pod.Spec!;
        var hostNetwork = spec.HostNetwork == true;
        var config = new Cri.PodSandboxConfig
        {
            Metadata = new Cri.PodSandboxMetadata { Name = pod.Name, Namespace = pod.Namespace, Uid = pod.Uid, Attempt = attempt },
            // On the node's network a pod shares the node's UTS namespace, whose name is not to be set.
            Hostname = hostNetwork ? "" : Hostname(pod, defaults.ClusterDomain),
            LogDirectory = LogDirectory(defaults.LogRoot, pod),
            DnsConfig = Dns(DnsConfig.For(pod, defaults.ClusterDns, defaults.ClusterDomain, defaults.NodeResolver)),
            Linux = Linux(pod, defaults, users),
        };
        foreach (var (key, value) in Shortest(pod.Labels)) config.Labels[key] = value;
        config.Labels[RuntimeLabels.PodName] = pod.Name;
        config.Labels[RuntimeLabels.PodNamespace] = pod.Namespace;
        config.Labels[RuntimeLabels.PodUid] = pod.Uid;
        foreach (var (key, value) in Shortest(pod.Annotations)) config.Annotations[key] = Checked(key, value);
        config.Annotations[RuntimeLabels.ConfigSource] = pod.Annotations.GetValueOrDefault(RuntimeLabels.ConfigSource, "api");
        if (!hostNetwork) config.PortMappings.AddRange(Ports(spec));
        return config;
    }

    private static string Hostname(Pod pod, string clusterDomain)
    {
        var name = PodHostname.For(pod, clusterDomain);
        if (name.Length <= MaxHostnameLength) return name;
        throw new ContainerConfigException($"failed to construct FQDN from pod hostname and cluster domain, FQDN {name} is too long "
            + $"({MaxHostnameLength} characters is the max, {name.Length} characters requested)");
    }

    /// <summary>What fits of a pod's labels or annotations. The runtime lists the sandboxes of all pods in one message of 16 MiB at most, and
    /// pods with megabytes of labels would make the node unable to read it.</summary>
    private static IEnumerable<KeyValuePair<string, string>> Shortest(IReadOnlyDictionary<string, string> all)
    {
        var left = MaxMetadata;
        return all.OrderBy(p => p.Key.Length + p.Value.Length).TakeWhile(p => (left -= p.Key.Length + p.Value.Length) >= 0);
    }

    public static string LogDirectory(string logRoot, Pod pod) => Path.Combine(logRoot, $"{pod.Namespace}_{pod.Name}_{pod.Uid}");

    // containerd also parses these to remove a sandbox, so an invalid one would leave a sandbox on the node for ever.
    private static string Checked(string annotation, string value)
    {
        if (annotation is not ("kubernetes.io/ingress-bandwidth" or "kubernetes.io/egress-bandwidth")) return value;
        return Quantity.TryParse(value, out var rate) && rate.Value is >= 1000 and <= 1_000_000_000_000_000
            ? Amount.FromUnits(rate.Value).Text
            : throw new ContainerConfigException($"annotation {annotation} must be a quantity between 1k and 1P");
    }

    private static Cri.DNSConfig Dns(ResolverConfig resolver)
    {
        var dns = new Cri.DNSConfig();
        dns.Servers.AddRange(resolver.Servers);
        dns.Searches.AddRange(resolver.Searches);
        dns.Options.AddRange(resolver.Options);
        return dns;
    }

    private static IEnumerable<Cri.PortMapping> Ports(PodSpec spec) =>
        spec.AllContainers()
            .SelectMany(c => c.Ports ?? [])
            .Where(p => p.HostPort > 0)
            .Select(p => new Cri.PortMapping
            {
                ContainerPort = p.ContainerPortValue,
                HostPort = p.HostPort!.Value,
                HostIp = p.HostIP ?? "",
                Protocol = p.Protocol switch { "UDP" => Cri.Protocol.Udp, "SCTP" => Cri.Protocol.Sctp, _ => Cri.Protocol.Tcp },
            });

    private static Cri.LinuxPodSandboxConfig Linux(Pod pod, SandboxDefaults defaults, Cri.UserNamespace? users)
    {
        var spec = pod.Spec!;
        var linux = new Cri.LinuxPodSandboxConfig
        {
            CgroupParent = defaults.CgroupDriver.PathOf(CgroupPath.ForPod(defaults.CgroupRoot, pod)),
            SecurityContext = new Cri.LinuxSandboxSecurityContext
            {
                NamespaceOptions = Namespaces(spec, users),
                Privileged = spec.AllContainers().Any(c => c.SecurityContext?.Privileged == true),
                // Containers that share the process namespace can run code in the pause process, and so escape their own profiles.
                Seccomp = new Cri.SecurityProfile { ProfileType = Cri.SecurityProfile.Types.ProfileType.RuntimeDefault },
            },
        };
        var context = spec.SecurityContext;
        if (context?.RunAsUser is { } user) linux.SecurityContext.RunAsUser = new Cri.Int64Value { Value = user };
        if (context?.RunAsGroup is { } group && context.RunAsUser is not null)
            linux.SecurityContext.RunAsGroup = new Cri.Int64Value { Value = group };
        if (context?.FsGroup is { } fsGroup) linux.SecurityContext.SupplementalGroups.Add(fsGroup);
        linux.SecurityContext.SupplementalGroups.AddRange(context?.SupplementalGroups ?? []);
        linux.SecurityContext.SupplementalGroupsPolicy = SecurityContexts.GroupsPolicy(context);
        linux.SecurityContext.SelinuxOptions = SecurityContexts.Labels(context?.SeLinuxOptions);
        foreach (var sysctl in context?.Sysctls ?? []) linux.Sysctls[SysctlAllowlist.Normalize(sysctl.Name)] = sysctl.Value;
        return linux;
    }

    /// <exception cref="ContainerConfigException">The user namespace is missing.</exception>
    public static Cri.NamespaceOption Namespaces(PodSpec spec, Cri.UserNamespace? users) => new()
    {
        // Pod Security allows more to pods in a user namespace, so such a pod must never run without one.
        UsernsOptions = spec.HostUsers != false ? null
            : users ?? throw new ContainerConfigException("can't set `spec.hostUsers: false`, the pod has no user namespace"),
        Network = spec.HostNetwork == true ? Cri.NamespaceMode.Node : Cri.NamespaceMode.Pod,
        Ipc = spec.HostIPC == true ? Cri.NamespaceMode.Node : Cri.NamespaceMode.Pod,
        Pid = spec.HostPID == true ? Cri.NamespaceMode.Node
            : spec.ShareProcessNamespace == true ? Cri.NamespaceMode.Pod : Cri.NamespaceMode.Container,
    };
}
